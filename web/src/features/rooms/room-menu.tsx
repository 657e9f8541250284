import { asRefusal, isConversation, leaveRoom, type RoomEntry, type RoomId, type Seq } from "@hubbub/sdk";
import { Ellipsis, Link2, LogOut, Search, Settings, UserPlus, X } from "lucide-react";
import { useLocation } from "wouter";
import { client } from "@/lib/client.ts";
import { copy } from "@/lib/copy.ts";
import { isPhone } from "@/lib/media.ts";
import { useRights } from "@/lib/rights.ts";
import { routes } from "@/lib/routes.ts";
import { load, save } from "@/lib/storage.ts";
import { text } from "@/lib/text/text.ts";
import { why } from "@/lib/why.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { openSearch } from "@/parts/search/open-search.ts";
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

/** The menu in a room's header. */
export function RoomMenu({ room }: { room: RoomEntry }) {
    const may = useRights({ room: room.id });
    const [, navigate] = useLocation();
    const hasOwnMembers = room.kind === "group" || (room.private && room.kind !== "dm");
    const mayManage = !isConversation(room) && may("manageRoom");
    const leave = async () => {
        try {
            await leaveRoom(client.api, room.id);
            navigate(room.community ? routes.community(room.community) : routes.direct, { replace: true });
            await client.directory.read(room.community);
        } catch (error) {
            toast(why(asRefusal(error)));
        }
    };
    const copyLink = () =>
        copy(location.origin + routes.room(room.id)).then(
            () => toast(text("common.copied")),
            () => toast(location.origin + routes.room(room.id)),
        );
    const items: (MenuItem | null | false)[] = [
        isPhone() && { label: text("rooms.search"), icon: <Search size={16} />, run: () => openSearch() },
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
    return (
        <Menu
            label={text("rooms.more")}
            items={items.filter((item) => item !== false)}
            trigger={(props) => <IconButton label={text("rooms.more")} icon={<Ellipsis size={18} />} {...props} />}
        />
    );
}
