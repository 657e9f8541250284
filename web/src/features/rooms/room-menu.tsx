import {
    asRefusal,
    isConversation,
    isUnread,
    leaveRoom,
    type RoomEntry,
    type RoomId,
    readHistory,
    type Seq,
} from "@hubbub/sdk";
import {
    CheckCheck,
    Ellipsis,
    Link2,
    LogOut,
    MessageSquareDot,
    MessagesSquare,
    Pencil,
    Search,
    Settings,
    Star,
    UserPlus,
    X,
} from "lucide-react";
import { useLocation } from "wouter";
import { client, useValue } from "@/lib/client.ts";
import { copy } from "@/lib/copy.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { isPhone } from "@/lib/media.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { roomMarks } from "@/lib/room-marks.ts";
import { routes } from "@/lib/routes.ts";
import { load, save } from "@/lib/storage.ts";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { markFavourite, markRead, markUnread } from "@/parts/room/sync-marks.ts";
import { openSearch } from "@/parts/search/open-search.ts";
import { attempt } from "@/ui/attempt.ts";
import { IconButton } from "@/ui/button.tsx";
import { Menu, type MenuItem } from "@/ui/menu.tsx";
import { toast } from "@/ui/toasts.tsx";
import { closedKey } from "./direct-order.ts";

/** Hides a conversation from this browser's lists until something new happens in it. */
function closeConversation(id: RoomId): void {
    const rooms = client.state.rooms.get();
    const head = rooms.get(id)?.head ?? 0;
    const closed = Object.entries(load<Record<RoomId, Seq>>(closedKey(), {}));
    const stillClosed = closed.filter(([room, at]) => rooms.get(room)?.head === at);
    save(closedKey(), { ...Object.fromEntries(stillClosed), [id]: head });
    client.read(id, head);
}

/** The items of a room's menu. */
export function useRoomItems(room: RoomEntry): MenuItem[] {
    const mark = useValue(roomMarks)[room.id];
    // `room` is from the last render, and may be stale.
    const current = () => client.state.rooms.get().get(room.id) ?? room;
    const may = usePermissions({ room: room.id });
    const [, navigate] = useLocation();
    const hasOwnMembers = room.kind === "group" || (room.private && room.kind !== "dm");
    const mayManage = !isConversation(room) && !room.parent && may("manageRoom");
    const leave = async () => {
        try {
            await leaveRoom(client.api, room.id);
            navigate(room.community ? routes.community(room.community) : routes.direct, { replace: true });
            await client.directory.read(room.community);
        } catch (error) {
            toast(errorMessage(asRefusal(error)));
        }
    };
    const copyLink = () =>
        copy(location.origin + routes.room(room.id)).then(
            () => toast(text("common.copied")),
            () => toast(location.origin + routes.room(room.id)),
        );
    const items: (MenuItem | false)[] = [
        mark?.unread_from || isUnread(room)
            ? { label: text("rooms.markOneRead"), icon: <CheckCheck size={16} />, run: () => markRead(current()) }
            : room.head > 0 && {
                  label: text("rooms.markUnread"),
                  icon: <MessageSquareDot size={16} />,
                  run: () => attempt(markLastUnread(room.id)),
              },
        !room.parent && {
            label: text(mark?.favourite ? "rooms.unfavourite" : "rooms.favourite"),
            icon: <Star size={16} />,
            run: () => markFavourite(room.id, !mark?.favourite),
        },
        room.kind === "group" && {
            label: text("rooms.rename"),
            icon: <Pencil size={16} />,
            run: () => openDialog({ kind: "rename-group", room: room.id }),
        },
        mayManage && {
            label: text("rooms.roomSettings"),
            icon: <Settings size={16} />,
            run: () => openDialog({ kind: "room-settings", room: room.id }),
        },
        hasOwnMembers &&
            (mayManage || room.kind === "group") && {
                label: text("rooms.addPeople"),
                icon: <UserPlus size={16} />,
                run: () => openDialog({ kind: "add-people", room: room.id }),
            },
        { label: text("rooms.copyLink"), icon: <Link2 size={16} />, run: () => void copyLink() },
        isConversation(room) && {
            label: text("rooms.closeDirect"),
            icon: <X size={16} />,
            run: () => {
                closeConversation(room.id);
                navigate(routes.home);
            },
        },
        hasOwnMembers && {
            label: text("rooms.leaveRoom", { room: nameOfRoom(room) }),
            icon: <LogOut size={16} />,
            danger: true,
            run: () => void leave(),
        },
    ];
    return items.filter((item) => item !== false);
}

async function markLastUnread(room: RoomId): Promise<void> {
    const [last] = (await readHistory(client.api, room, { limit: 1 })).messages;
    if (last) markUnread(room, last.seq);
}

/** The menu in a room's header. A phone has no room there for two of the buttons. */
export function RoomMenu({ room }: { room: RoomEntry }) {
    const [, navigate] = useLocation();
    const ofPhone = [
        { label: text("rooms.search"), icon: <Search size={16} />, run: () => openSearch() },
        ...(hasThreadList(room)
            ? [
                  {
                      label: text("threads.all"),
                      icon: <MessagesSquare size={16} />,
                      run: () => navigate(routes.pane(room.id, "threads")),
                  },
              ]
            : []),
    ];
    // Treat the open room as read; its head from the last render may be stale.
    const items = useRoomItems({ ...room, head: 1, read: 1 });
    return (
        <Menu
            label={text("rooms.more")}
            items={isPhone() ? [...ofPhone, ...items] : items}
            trigger={(props) => <IconButton label={text("rooms.more")} icon={<Ellipsis size={18} />} {...props} />}
        />
    );
}

/** A forum is a list of threads already. */
export const hasThreadList = ({ kind }: RoomEntry): boolean => kind === "text" || kind === "announcement";
