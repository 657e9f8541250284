import { BookOpen, CheckCheck, ChevronDown, Flag, IdCard, LogOut, Settings, UserPlus } from "lucide-react";
import { useLocation } from "wouter";
import { client, useCommunities } from "@/lib/client.ts";
import { useLevels } from "@/lib/notification-levels.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useReports } from "@/parts/moderation/use-reports.ts";
import { levelItems } from "@/parts/room/level-items.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { markRead } from "@/parts/room/sync-marks.ts";
import { Menu, type MenuItem } from "@/ui/menu.tsx";
import { addItems } from "./category-items.tsx";
import css from "./community-menu.module.css";

/** A community's name, which opens its menu. */
export function CommunityMenu({ id }: { id: string }) {
    const community = useCommunities().get(id);
    const may = usePermissions({ community: id });
    const [, navigate] = useLocation();
    useLevels();
    const reports = useReports(id, { isDeferred: true }).value?.items.length ?? 0;
    if (!community) return null;
    const { name } = community;
    const waiting = text("reports.waiting", { count: reports });
    const markAllRead = () => {
        for (const room of client.state.rooms.get().values()) {
            if (room.community === id) markRead(room);
        }
    };
    const items: (MenuItem | null | false)[] = [
        reports > 0 && {
            label: text("community.reports"),
            note: waiting,
            icon: <Flag size={16} />,
            run: () => navigate(routes.communitySettings(id, "reports")),
        },
        may("invite") && {
            label: text("rooms.invite"),
            icon: <UserPlus size={16} />,
            run: () => openDialog({ kind: "invite", community: id }),
        },
        ...addItems(id, may),
        { label: text("rooms.markRead"), icon: <CheckCheck size={16} />, run: markAllRead },
        {
            label: text("nickname.andRoles"),
            icon: <IdCard size={16} />,
            run: () => openDialog({ kind: "community-profile", community: id }),
        },
        {
            label: text("welcomePage.open"),
            icon: <BookOpen size={16} />,
            run: () => openDialog({ kind: "welcome", community: id }),
        },
        {
            label: text("rooms.settings"),
            icon: <Settings size={16} />,
            run: () => navigate(routes.communitySettings(id)),
        },
        null,
        ...levelItems(id, false, text("rooms.notifications")),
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
                    <button
                        type="button"
                        className={css.name}
                        aria-label={text("rooms.menu", { name }) + (reports ? `, ${waiting}` : "")}
                        {...props}
                    >
                        <span>{name}</span>
                        {reports > 0 && (
                            <b className={css.reports}>
                                <Flag size={12} />
                            </b>
                        )}
                        <ChevronDown size={16} />
                    </button>
                </h2>
            )}
        />
    );
}
