import { assignClaim, type CommunityId, requestClaim, type UserId } from "@hubbub/sdk";
import { client, useCommunities, useMe, useUser } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { toast } from "@/ui/toasts.tsx";

interface ClaimDialogProps {
    community: CommunityId;
    user: UserId;
    onClose: () => void;
}

/** Requests an imported person's history from the owner. The owner's own claim needs no approval. */
export default function ClaimDialog({ community, user, onClose }: ClaimDialogProps) {
    const name = useUser(user)?.display ?? text("common.someone");
    const me = useMe()?.id ?? "";
    const isOwner = useCommunities().get(community)?.owner === me;
    if (isOwner) {
        // Loaded messages still name the imported person as their author.
        const take = () => assignClaim(client.api, community, user, me).then(() => location.reload());
        return (
            <Confirm title={text("claims.take", { name })} action={text("claims.mine")} run={take} onClose={onClose}>
                <p>{text("claims.takeAsk")}</p>
            </Confirm>
        );
    }
    return (
        <Confirm
            title={text("claims.ask", { name })}
            action={text("claims.askAction")}
            run={({ note = "" }) =>
                requestClaim(client.api, community, user, note).then(() => toast(text("claims.asked")))
            }
            onClose={onClose}
        >
            <Field name="note" label={text("claims.note")} maxLength={512} autoComplete="off" />
        </Confirm>
    );
}
