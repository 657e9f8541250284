import { Search } from "lucide-react";
import { type ReactNode, useMemo } from "react";
import { useLocation } from "wouter";
import { useCommunities, useMe, useValue } from "@/lib/client.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { useLevels } from "@/lib/notification-levels.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { usePreferences } from "@/lib/preferences.ts";
import { roomMarks } from "@/lib/room-marks.ts";
import { soon } from "@/lib/soon.ts";
import { text } from "@/lib/text/core.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { Boundary } from "@/ui/boundary.tsx";
import { type Chosen, DIRECT, useChosen } from "./chosen-community.ts";
import { groupRooms } from "./room-groups.ts";
import css from "./room-list.module.css";
import { RoomSection } from "./room-section.tsx";

const ListHeader = soon(() => import("./menus.ts").then((menus) => ({ default: menus.ListHeader })));
const ListResizer = soon(() => import("./menus.ts").then((menus) => ({ default: menus.ListResizer })));
const OtherSections = soon(() => import("./menus.ts").then((menus) => ({ default: menus.OtherSections })));

const COMMAND = /Mac|iPhone|iPad/.test(navigator.userAgent) ? "⌘K" : "Ctrl K";

/** The rooms of the chosen community, or direct messages. `top` and `children` stay above and below them. */
export function RoomList({ top, children }: { top: ReactNode; children: ReactNode }) {
    const chosen = useChosen();
    const isLoading = useMe() === null;
    const { listWidth } = usePreferences();
    const style = listWidth ? ({ "--list-width": `${listWidth}px` } as object) : undefined;
    return (
        <nav className={css.list} style={style} data-region="rooms" aria-label={text("rooms.rooms")}>
            <header className={css.header}>
                <Boundary instead={<CommunityName id={chosen} />}>
                    <ListHeader chosen={chosen} />
                </Boundary>
            </header>
            <button type="button" className={css.jump} onClick={() => openDialog({ kind: "switcher" })}>
                <Search size={16} />
                {text("rooms.jump")}
                <kbd>{COMMAND}</kbd>
            </button>
            <div className={css.top}>
                <Boundary instead={null}>{top}</Boundary>
            </div>
            <div className={css.rooms}>{isLoading ? <Skeleton /> : <Sections key={chosen} chosen={chosen} />}</div>
            {children}
            <Boundary instead={null}>
                <ListResizer />
            </Boundary>
        </nav>
    );
}

const CommunityName = ({ id }: { id: string }) => <h2>{useCommunities().get(id)?.name}</h2>;

function Sections({ chosen }: { chosen: Chosen }) {
    const rooms = useListedRooms();
    const levels = useLevels();
    const may = usePermissions({ community: chosen });
    const [, , open = ""] = useLocation()[0].split("/");
    const groups = useMemo(() => groupRooms(rooms.values(), chosen), [rooms, chosen]);
    const marks = useValue(roomMarks);
    const common = { open, levels, marks, community: chosen };
    const favourites = [...rooms.values()].filter(
        (room) => chosen !== DIRECT && marks[room.id]?.favourite && (room.community ?? chosen) === chosen,
    );
    return (
        <>
            {favourites.length > 0 && <RoomSection {...common} name={text("rooms.favourites")} rooms={favourites} />}
            {groups.map(({ name, rooms: members }) => (
                <RoomSection
                    key={name}
                    {...common}
                    name={name}
                    rooms={members}
                    isCategory
                    onAdd={
                        name && may("manageRoom")
                            ? () => openDialog({ kind: "new-room", community: chosen, category: name })
                            : undefined
                    }
                    addLabel={text("rooms.newRoomIn", { category: name })}
                />
            ))}
            <Boundary instead={null}>
                <OtherSections {...common} />
            </Boundary>
        </>
    );
}

const WIDTHS = [54, 72, 44, 88, 60, 66];

function Skeleton() {
    return (
        <ul className={css.skeleton} aria-hidden="true">
            {WIDTHS.map((width) => (
                <li key={width} style={{ inlineSize: `${width}%` }} />
            ))}
        </ul>
    );
}
