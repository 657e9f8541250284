import { isConversation, type RoomEntry, type RoomId } from "@hubbub/sdk";
import { ChevronLeft } from "lucide-react";
import { useRef, useState } from "react";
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

/** Conversations can also be opened from a community's list. */
const LISTS = /^\/(communities\/[^/]+|direct)$/;

const RoomActions = soon(() => import("./menus.ts").then((menus) => ({ default: menus.RoomActions })));
const OtherPerson = soon(() => import("./menus.ts").then((menus) => ({ default: menus.OtherPerson })));
const WholeTopic = soon(() => import("./menus.ts").then((menus) => ({ default: menus.WholeTopic })));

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
                    <About key={id} room={room} />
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

/** The topic, truncated until it is clicked. A direct conversation shows the other person's status instead. */
function About({ room }: { room: RoomEntry }) {
    const [other] = room.people;
    if (room.kind !== "dm") return room.topic ? <Topic room={room} /> : null;
    return <Boundary instead={null}>{other && <OtherPerson id={other} />}</Boundary>;
}

function Topic({ room }: { room: RoomEntry }) {
    const [isOpen, open] = useState(false);
    const button = useRef<HTMLButtonElement>(null);
    return (
        <>
            <button
                ref={button}
                type="button"
                className={css.topic}
                aria-expanded={isOpen}
                aria-label={`${text("rooms.topic", { room: room.name })}: ${room.topic}`}
                onClick={() => open(!isOpen)}
            >
                {room.topic}
            </button>
            {isOpen && button.current && (
                <Boundary instead={null}>
                    <WholeTopic room={room} anchor={button.current} onClose={() => open(false)} />
                </Boundary>
            )}
        </>
    );
}
