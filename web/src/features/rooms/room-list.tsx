import { Plus, Search } from "lucide-react";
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
import { moveByArrows } from "@/ui/arrow-keys.ts";
import { Boundary } from "@/ui/boundary.tsx";
import { IconButton } from "@/ui/button.tsx";
import { type Chosen, DIRECT, useChosen } from "./chosen-community.ts";
import { isListed, useDirect } from "./direct-order.ts";
import { groupRooms } from "./room-groups.ts";
import css from "./room-list.module.css";
import { RoomSection } from "./room-section.tsx";

const CommunityMenu = soon(() => import("./menus.ts").then((menus) => ({ default: menus.CommunityMenu })));
const ListResizer = soon(() => import("./menus.ts").then((menus) => ({ default: menus.ListResizer })));

/** How many conversations are shown below a community's rooms. The full list has its own page. */
const DIRECT_SHOWN = 6;

const COMMAND = /Mac|iPhone|iPad/.test(navigator.userAgent) ? "⌘K" : "Ctrl K";

/** The rooms of the chosen community, or direct messages. `children` is rendered below them. */
export function RoomList({ children }: { children: ReactNode }) {
    const chosen = useChosen();
    const isLoading = useMe() === null;
    const { listWidth } = usePreferences();
    const style = listWidth ? ({ "--list-width": `${listWidth}px` } as object) : undefined;
    return (
        <nav
            className={css.list}
            style={style}
            data-region="rooms"
            aria-label={text("rooms.rooms")}
            onKeyDown={moveByArrows}
        >
            <header className={css.header}>
                {chosen === DIRECT ? (
                    <>
                        <h2>{text("rooms.direct")}</h2>
                        <IconButton
                            label={text("rooms.newDirect")}
                            icon={<Plus size={18} />}
                            onClick={() => openDialog({ kind: "new-direct" })}
                        />
                    </>
                ) : (
                    <Boundary instead={<CommunityName id={chosen} />}>
                        <CommunityMenu id={chosen} />
                    </Boundary>
                )}
            </header>
            <button type="button" className={css.jump} onClick={() => openDialog({ kind: "switcher" })}>
                <Search size={16} />
                {text("rooms.jump")}
                <kbd>{COMMAND}</kbd>
            </button>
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
    const [path] = useLocation();
    /** A thread opens beside its room, so both count as open. */
    const [, , open = "", pane, thread = ""] = path.split("/");
    const direct = useDirect().filter((room) => room.id === open || isListed(room));
    const { groups, archived, threads } = useMemo(() => groupRooms(rooms.values(), chosen), [rooms, chosen]);
    const marks = useValue(roomMarks);
    const common = { open, levels, marks, community: chosen };
    if (chosen === DIRECT) {
        if (!direct.length) return <p className={css.empty}>{text("rooms.noDirect")}</p>;
        return <RoomSection {...common} rooms={direct} />;
    }
    const favourites = [...rooms.values()].filter(
        (room) => marks[room.id]?.favourite && (room.community ?? chosen) === chosen,
    );
    const shown = direct.filter((room, at) => at < DIRECT_SHOWN || room.id === open || room.head > room.read);
    return (
        <>
            {!groups.length && !archived.length && <p className={css.empty}>{text("rooms.empty")}</p>}
            {favourites.length > 0 && <RoomSection {...common} name={text("rooms.favourites")} rooms={favourites} />}
            {groups.map(({ name, rooms: members }) => (
                <RoomSection
                    key={name}
                    {...common}
                    name={name}
                    rooms={members}
                    onAdd={
                        name && may("manageRoom")
                            ? () => openDialog({ kind: "new-room", community: chosen, category: name })
                            : undefined
                    }
                    addLabel={text("rooms.newRoomIn", { category: name })}
                />
            ))}
            {threads.length > 0 && (
                <RoomSection
                    {...common}
                    open={pane === "thread" ? thread : open}
                    name={text("rooms.threads")}
                    rooms={threads}
                />
            )}
            {shown.length > 0 && (
                <RoomSection
                    {...common}
                    name={text("rooms.direct")}
                    rooms={shown}
                    onAdd={() => openDialog({ kind: "new-direct" })}
                    addLabel={text("rooms.newDirect")}
                />
            )}
            {archived.length > 0 && (
                <RoomSection {...common} name={text("rooms.archived")} rooms={archived} isFoldedFirst />
            )}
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
