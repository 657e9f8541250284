import { isUnread } from "@hubbub/sdk";
import { useLocation } from "wouter";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { DIRECT } from "./chosen-community.ts";
import { isListed, useDirect } from "./direct-order.ts";
import { byPlace } from "./room-groups.ts";
import css from "./room-list.module.css";
import { type ListContext, RoomSection } from "./room-section.tsx";

/** How many conversations are shown below a community's rooms. The full list has its own page. */
const DIRECT_SHOWN = 6;

/** What follows a community's rooms: unread threads, conversations and archived rooms. */
export function OtherSections(list: ListContext) {
    const { community, open } = list;
    const [, , , pane, thread = ""] = useLocation()[0].split("/");
    const own = [...useListedRooms().values()].filter((room) => room.community === community);
    const direct = useDirect().filter((room) => room.id === open || isListed(room));
    if (community === DIRECT) {
        if (!direct.length) return <p className={css.empty}>{text("rooms.noDirect")}</p>;
        return <RoomSection {...list} rooms={direct} />;
    }
    const threads = own.filter((room) => room.kind === "thread" && isUnread(room));
    const archived = own.filter((room) => room.kind !== "thread" && room.archived).sort(byPlace);
    const shown = direct.filter((room, at) => at < DIRECT_SHOWN || room.id === open || isUnread(room));
    return (
        <>
            {!own.length && <p className={css.empty}>{text("rooms.empty")}</p>}
            {threads.length > 0 && (
                <RoomSection
                    {...list}
                    open={pane === "thread" ? thread : open}
                    name={text("rooms.threads")}
                    rooms={threads}
                />
            )}
            {shown.length > 0 && (
                <RoomSection
                    {...list}
                    name={text("rooms.direct")}
                    rooms={shown}
                    onAdd={() => openDialog({ kind: "new-direct" })}
                    addLabel={text("rooms.newDirect")}
                />
            )}
            {archived.length > 0 && (
                <RoomSection {...list} name={text("rooms.archived")} rooms={archived} isFoldedFirst />
            )}
        </>
    );
}
