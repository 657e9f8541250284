import { asRefusal, type CommunityId, type Role, setMemberRole } from "@hubbub/sdk";
import { useRef, useState } from "react";
import { client, useMe } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { FormNote } from "@/ui/form-note.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { RolePicker } from "./role-picker.tsx";
import { useMember } from "./use-member.ts";

/** Lets the person take and drop self-assignable roles. Each choice is saved at once. */
export function OwnRoles({ community, roles }: { community: CommunityId; roles: readonly Role[] }) {
    const { value: member, refusal, reload } = useMember(community, useMe()?.id);
    /** Shown in place of the member's roles while changes are being saved. */
    const [pending, setPending] = useState<readonly string[] | null>(null);
    const [error, setError] = useState("");
    const lastSave = useRef<Promise<unknown>>(Promise.resolve());
    if (!member) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;

    const choose = async (chosen: string[], { id }: Role) => {
        setPending(chosen);
        setError("");
        // One after another, so that two quick taps on a role arrive in order.
        const save = lastSave.current
            .then(() => setMemberRole(client.api, community, member.user.id, id, chosen.includes(id)))
            .catch((error) => setError(errorMessage(asRefusal(error))));
        lastSave.current = save;
        await save;
        if (lastSave.current !== save) return;
        await reload();
        setPending((newest) => (newest === chosen ? null : newest));
    };
    return (
        <>
            <RolePicker
                label={text("roles.choose")}
                hint={text("roles.chooseLater")}
                roles={roles}
                chosen={pending ?? member.roles}
                onChange={choose}
            />
            <FormNote form={{ errors: { form: error }, state: "idle" }} />
        </>
    );
}
