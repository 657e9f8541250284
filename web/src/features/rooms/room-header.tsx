import { isConversation, type RoomId } from "@hubbub/sdk";
import { ChevronLeft } from "lucide-react";
import { goUp } from "@/lib/back-navigation.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { routes } from "@/lib/routes.ts";
import { soon } from "@/lib/soon.ts";
import { text } from "@/lib/text/core.ts";
import { RoomIcon } from "@/parts/room/room-icon.tsx";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { Boundary } from "@/ui/boundary.tsx";
import { IconButton } from "@/ui/button.tsx";
import css from "./room-header.module.css";

/** The lists from which a room may have been opened. */
const LISTS = /^\/(communities\/[^/]+|direct|inbox.*)$/;

const RoomActions = soon(() => import("./menus.ts").then((menus) => ({ default: menus.RoomActions })));
const About = soon(() => import("./menus.ts").then((menus) => ({ default: menus.About })));

/** The room's name and topic, and the buttons for its panes. */
export function RoomHeader({ room: id, pane }: { room: RoomId; pane?: string | undefined }) {
    const room = useRoomMetadata(id);
    const list = room?.community ? routes.community(room.community) : routes.direct;
    return (
        <header className={css.header}>
            <IconButton
                className={css.back ?? ""}
                label={text("rooms.back")}
                icon={<ChevronLeft size={22} />}
                onClick={() => goUp(list, LISTS)}
            />
            {room && (
                <>
                    <span className={css.icon}>
                        <RoomIcon room={room} />
                    </span>
                    <h1>{isConversation(room) ? nameOfRoom(room) : room.name}</h1>
                    <Boundary instead={room.topic && <span className={css.topic}>{room.topic}</span>}>
                        <About key={id} room={room} />
                    </Boundary>
                </>
            )}
            <div className={css.actions}>
                <Boundary instead={null}>
                    <RoomActions room={id} pane={pane} />
                </Boundary>
            </div>
        </header>
    );
}
