import { type CommunityId, type Member, setMemberRole, setPersonalRights } from "@hubbub/sdk";
import { useState } from "react";
import { client, nameAt } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { learnMembers } from "./held-roles.ts";
import { PermissionSwitches } from "./permission-groups.tsx";
import { RolePicker } from "./role-picker.tsx";
import css from "./roles.module.css";
import { useRank } from "./use-roles.ts";

interface MemberRolesProps {
    community: CommunityId;
    member: Member;
    onClose: () => void;
}

/** Edits a member's roles and personal permissions. */
export default function MemberRolesDialog({ community, member, onClose }: MemberRolesProps) {
    const may = usePermissions({ community });
    const { lowerRoles } = useRank(community);
    const saved = BigInt(member.personal_permissions ?? 0);
    const [roles, setRoles] = useState(member.roles);
    const [personal, setPersonal] = useState(saved);
    const save = async () => {
        for (const { id } of lowerRoles) {
            const on = roles.includes(id);
            if (on !== member.roles.includes(id)) await setMemberRole(client.api, community, member.user.id, id, on);
        }
        learnMembers(community, [{ ...member, roles }]);
        if (personal !== saved) await setPersonalRights(client.api, community, member.user.id, String(personal));
    };
    return (
        <Confirm
            title={text("roles.of", { name: nameAt(member.user, community) })}
            action={text("common.save")}
            size="medium"
            run={save}
            onClose={onClose}
        >
            <RolePicker label={text("community.roles")} roles={lowerRoles} chosen={roles} onChange={setRoles} />
            {!lowerRoles.length && <p>{text("roles.noneToGive")}</p>}
            <details className={css.personal} open={saved !== 0n}>
                <summary>{text("roles.personal")}</summary>
                <div className={css.group}>
                    <p>{text("roles.personalHint")}</p>
                    <PermissionSwitches value={personal} may={may} onChange={setPersonal} />
                </div>
            </details>
        </Confirm>
    );
}
