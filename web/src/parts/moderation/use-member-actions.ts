import type { CommunityId, Member } from "@hubbub/sdk";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { useRank } from "@/parts/roles/use-roles.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import type { MenuItem } from "@/ui/menu.tsx";
import { SANCTIONS } from "./sanction-dialog.tsx";

/** Returns a function that lists what the person's permissions and rank let them do to a member. */
export function useMemberActions(community: CommunityId): (member: Member) => MenuItem[] {
    const may = usePermissions({ community });
    const { outranks } = useRank(community);
    return (member) => {
        const roles = { label: text("roles.assign"), run: () => openDialog({ kind: "roles", community, member }) };
        const sanctions = SANCTIONS.filter((action) => may(action) && outranks(member)).map((action) => ({
            label: `${text(`moderation.${action}`)}…`,
            danger: true,
            run: () => openDialog({ kind: "sanction", community, user: member.user.id, action }),
        }));
        return may("manageRoles") ? [roles, ...sanctions] : sanctions;
    };
}
