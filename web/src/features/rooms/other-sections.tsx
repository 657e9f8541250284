import { isUnread, type RoomEntry } from "@hubbub/sdk";
import { useLocation } from "wouter";
import { client, useValue } from "@/lib/client.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { DIRECT } from "./chosen-community.ts";
import { isListed, useDirect } from "./direct-order.ts";
import { byPlace } from "./room-groups.ts";
import css from "./room-list.module.css";
import { type ListContext, RoomSection } from "./room-section.tsx";

/** How many conversations are shown below a community's rooms. The full list has its own page. */
const DIRECT_SHOWN = 6;

/** What follows a community's rooms: empty categories, unread threads, conversations, requests and archived rooms. */
export function OtherSections(list: ListContext) {
    const { community, open } = list;
    const [, , , pane, thread = ""] = useLocation()[0].split("/");
    const own = [...useListedRooms().values()].filter((room) => room.community === community);
    const categories = useValue(client.state.lists).get(community)?.categories ?? [];
    const may = usePermissions({ community });
    const isShown = (room: RoomEntry, at: number) => at < DIRECT_SHOWN || room.id === open || isUnread(room);
    const conversations = useDirect().filter((room) => room.id === open || isListed(room));
    const direct = conversations.filter((room) => !room.request);
    const messageRequests = conversations.filter((room) => room.request);
    const requests = messageRequests.length > 0 && (
        <RoomSection
            {...list}
            name={text("requests.title")}
            rooms={community === DIRECT ? messageRequests : messageRequests.filter(isShown)}
        />
    );
    if (community === DIRECT) {
        return (
            <>
                {direct.length ? (
                    <RoomSection {...list} rooms={direct} />
                ) : (
                    <p className={css.empty}>{text("rooms.noDirect")}</p>
                )}
                {requests}
            </>
        );
    }
    const empty = categories.filter(({ name }) => may("manageRoom") && !own.some((room) => room.category === name));
    const threads = own.filter((room) => room.kind === "thread" && isUnread(room));
    const archived = own.filter((room) => room.kind !== "thread" && room.archived).sort(byPlace);
    const shown = direct.filter(isShown);
    return (
        <>
            {!own.length && <p className={css.empty}>{text("rooms.empty")}</p>}
            {empty.map(({ name }) => (
                <RoomSection
                    key={name}
                    {...list}
                    name={name}
                    rooms={[]}
                    isCategory
                    onAdd={() => openDialog({ kind: "new-room", community, category: name })}
                    addLabel={text("rooms.newRoomIn", { category: name })}
                />
            ))}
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
            {requests}
            {archived.length > 0 && (
                <RoomSection {...list} name={text("rooms.archived")} rooms={archived} isFoldedFirst />
            )}
        </>
    );
}
