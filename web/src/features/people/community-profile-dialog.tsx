import { type CommunityId, setMemberRole, setNickname } from "@hubbub/sdk";
import { useState } from "react";
import { client, useCommunities, useMe } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { colourOf } from "@/parts/roles/colours.ts";
import { RolePicker } from "@/parts/roles/role-picker.tsx";
import { useMember } from "@/parts/roles/use-member.ts";
import { useRoles, useSelfAssignableRoles } from "@/parts/roles/use-roles.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Failed } from "@/ui/states.tsx";
import { NicknameField } from "./nickname-field.tsx";

/** The person's own nickname and self-assignable roles in one community. */
export default function CommunityProfileDialog({
    community,
    onClose,
}: {
    community: CommunityId;
    onClose: () => void;
}) {
    const title = text("nickname.profileIn", { name: useCommunities().get(community)?.name ?? "" });
    const may = usePermissions({ community });
    const roles = useRoles(community);
    const offered = useSelfAssignableRoles(community);
    const { value: member, refusal, reload } = useMember(community, useMe()?.id);
    const [changed, choose] = useState<readonly string[] | null>(null);
    if (!member) {
        return (
            refusal && (
                <Dialog title={title} onClose={onClose}>
                    <Failed refusal={refusal} onRetry={reload} />
                </Dialog>
            )
        );
    }

    const chosen = changed ?? member.roles;
    const { user, nickname: saved = "" } = member;
    const save = async ({ nickname = saved }: Values) => {
        try {
            if (nickname.trim() !== saved) await setNickname(client.api, community, user.id, nickname.trim() || null);
            for (const { id } of offered) {
                const on = chosen.includes(id);
                if (on !== member.roles.includes(id)) await setMemberRole(client.api, community, user.id, id, on);
            }
        } finally {
            // After a refusal too: the changes before it are saved.
            await reload();
        }
    };
    return (
        <Confirm title={title} action={text("common.save")} size="medium" run={save} onClose={onClose}>
            {(errors) => (
                <>
                    <NicknameField
                        member={member}
                        colour={colourOf(roles, chosen)}
                        error={errors.nickname}
                        isAllowed={may("changeName")}
                    />
                    <RolePicker label={text("roles.choose")} roles={offered} chosen={chosen} onChange={choose} />
                </>
            )}
        </Confirm>
    );
}
