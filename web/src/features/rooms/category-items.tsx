/** The menu items that add to a community's list, and those of a category in it. */

import type { CommunityId } from "@hubbub/sdk";
import { ArrowUpDown, CheckCheck, FolderPlus, Pencil, Plus, Shield } from "lucide-react";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import type { May } from "@/lib/permissions.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { markRead } from "@/parts/room/sync-marks.ts";
import type { MenuItem } from "@/ui/menu.tsx";

export function addItems(community: CommunityId, may: May, category = ""): MenuItem[] {
    if (!may("manageRoom")) return [];
    return [
        {
            label: text("rooms.newRoom"),
            icon: <Plus size={16} />,
            run: () => openDialog({ kind: "new-room", community, category }),
        },
        {
            label: text("rooms.newCategory"),
            icon: <FolderPlus size={16} />,
            run: () => openDialog({ kind: "new-category", community }),
        },
    ];
}

export function categoryItems(community: CommunityId, may: May, category: string): (MenuItem | null)[] {
    const markAllRead = () => {
        for (const room of client.state.rooms.get().values()) {
            if (room.community === community && room.category === category) markRead(room);
        }
    };
    const settings = (section: string) => () => navigate(routes.communitySettings(community, section));
    return [
        { label: text("rooms.markOneRead"), icon: <CheckCheck size={16} />, run: markAllRead },
        null,
        ...addItems(community, may, category),
        null,
        may("manageRoom") && {
            label: text("rooms.renameCategory"),
            icon: <Pencil size={16} />,
            run: () => openDialog({ kind: "rename-category", community, category }),
        },
        may("manageRoom") && { label: text("rooms.arrange"), icon: <ArrowUpDown size={16} />, run: settings("rooms") },
        may("manageRoles") && {
            label: text("rooms.permissions"),
            icon: <Shield size={16} />,
            run: settings("permissions"),
        },
    ].filter((item) => item !== false);
}
