import { isUnread } from "@hubbub/sdk";
import { CheckCheck, ChevronDown, LogOut, Plus, Settings, UserPlus } from "lucide-react";
import { useLocation } from "wouter";
import { client, useCommunities } from "@/lib/client.ts";
import { useRights } from "@/lib/rights.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { Menu, type MenuItem } from "@/ui/menu.tsx";
import css from "./community-menu.module.css";

/** A community's name, which opens its menu. */
export function CommunityMenu({ id }: { id: string }) {
    const community = useCommunities().get(id);
    const may = useRights({ community: id });
    const [, navigate] = useLocation();
    if (!community) return null;
    const { name } = community;
    const markRead = () => {
        for (const room of client.state.rooms.get().values()) {
            if (room.community === id && isUnread(room)) client.read(room.id, room.head);
        }
    };
    const items: (MenuItem | null | false)[] = [
        may("invite") && {
            label: text("rooms.invite"),
            icon: <UserPlus size={16} />,
            run: () => openDialog({ kind: "invite", community: id }),
        },
        may("manageRoom") && {
            label: text("rooms.newRoom"),
            icon: <Plus size={16} />,
            run: () => openDialog({ kind: "new-room", community: id }),
        },
        { label: text("rooms.markRead"), icon: <CheckCheck size={16} />, run: markRead },
        {
            label: text("rooms.settings"),
            icon: <Settings size={16} />,
            run: () => navigate(routes.communitySettings(id)),
        },
        null,
        {
            label: text("rooms.leave", { name }),
            icon: <LogOut size={16} />,
            danger: true,
            run: () => openDialog({ kind: "leave", community: id }),
        },
    ];
    return (
        <Menu
            align="start"
            label={name}
            items={items.filter((item) => item !== false)}
            trigger={(props) => (
                <h2 className={css.heading}>
                    <button type="button" className={css.name} aria-label={text("rooms.menu", { name })} {...props}>
                        <span>{name}</span>
                        <ChevronDown size={16} />
                    </button>
                </h2>
            )}
        />
    );
}
