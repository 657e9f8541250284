import type { CommunityId, Member } from "@hubbub/sdk";
import { NotebookPen, Pencil, Shield } from "lucide-react";
import { useMe } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { rankOf } from "@/parts/roles/hierarchy.ts";
import { useRank } from "@/parts/roles/use-roles.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import type { MenuItem } from "@/ui/menu.tsx";
import { isModerator, type SanctionItem, sanctionItems, withinRank } from "./sanctions.tsx";

export interface OfferedActions {
    history: MenuItem | false;
    roles: MenuItem | false;
    nickname: MenuItem | false;
    sanctions: SanctionItem[];
    /** Whether the member can be part of a bulk action. */
    isSelectable: boolean;
}

/** Returns a function that says what the person's permissions and rank let them do to a member. */
export function useMemberActions(community: CommunityId): (member: Member) => OfferedActions {
    const may = usePermissions({ community });
    const me = useMe()?.id;
    const { hierarchy, actor, position, outranks } = useRank(community);
    return (member) => {
        const user = member.user.id;
        return {
            history: isModerator(may) &&
                user !== me && {
                    label: text("records.title"),
                    icon: <NotebookPen size={16} />,
                    run: () => openDialog({ kind: "member-history", community, user }),
                },
            roles: may("manageRoles") &&
                rankOf(hierarchy, member) <= position && {
                    label: text("roles.assign"),
                    icon: <Shield size={16} />,
                    run: () => openDialog({ kind: "roles", community, member }),
                },
            nickname: may("manageNames") &&
                outranks(member, "manageNames") && {
                    label: text("nickname.change"),
                    icon: <Pencil size={16} />,
                    run: () => openDialog({ kind: "nickname", community, member }),
                },
            isSelectable: outranks(member) && (isModerator(may) || may("manageRoles")),
            sanctions: withinRank(sanctionItems({ community, user }), hierarchy, actor, member),
        };
    };
}
