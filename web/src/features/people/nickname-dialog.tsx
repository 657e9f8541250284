import { type CommunityId, type Member, setNickname } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { colourOf } from "@/parts/roles/colours.ts";
import { useRoles } from "@/parts/roles/use-roles.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { NicknameField } from "./nickname-field.tsx";

interface NicknameDialogProps {
    community: CommunityId;
    member: Member;
    onClose: () => void;
}

/** Lets a moderator change or remove another member's nickname. */
export default function NicknameDialog({ community, member, onClose }: NicknameDialogProps) {
    const colour = colourOf(useRoles(community), member.roles);
    const save = async ({ nickname = "" }: Values) => {
        const { user } = await setNickname(client.api, community, member.user.id, nickname.trim() || null);
        client.people.learn([user]);
    };
    return (
        <Confirm
            title={text("nickname.of", { name: member.user.display })}
            action={text("common.save")}
            size="medium"
            run={save}
            onClose={onClose}
        >
            {(errors) => <NicknameField member={member} colour={colour} error={errors.nickname} />}
        </Confirm>
    );
}
