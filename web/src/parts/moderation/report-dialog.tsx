import { type CommunityId, createReport, type RoomId, type Seq, type UserId } from "@hubbub/sdk";
import { client, useUser } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { toast } from "@/ui/toasts.tsx";

interface ReportProps {
    community: CommunityId;
    user: UserId;
    /** Without it, the member is reported. */
    message?: { room: RoomId; seq: Seq };
    onClose: () => void;
}

export default function ReportDialog({ community, user, message, onClose }: ReportProps) {
    const name = useUser(user)?.display ?? text("common.someone");
    return (
        <Confirm
            title={text(message ? "reports.messageOf" : "reports.member", { name })}
            action={text("reports.send")}
            run={async ({ reason = "" }) => {
                await createReport(client.api, community, { ...(message ?? { user }), reason: reason.trim() });
                toast(text("reports.sent"));
            }}
            onClose={onClose}
        >
            {(errors) => (
                <Field
                    name="reason"
                    label={text("reports.reason")}
                    hint={text("reports.reasonHint", { name })}
                    error={errors.reason}
                    maxLength={512}
                    autoComplete="off"
                    required
                />
            )}
        </Confirm>
    );
}
