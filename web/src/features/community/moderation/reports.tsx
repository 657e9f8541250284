import { type CommunityId, listSanctions } from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { ReasonField } from "@/parts/moderation/fields.tsx";
import { closeReports, deletable, deleteQuoted } from "@/parts/moderation/follow-up.ts";
import { useReports } from "@/parts/moderation/use-reports.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Panel } from "@/ui/panel.tsx";
import { Empty, Failed, Loading } from "@/ui/states.tsx";
import type { SectionProps } from "../section-props.ts";
import { useAfterDialog } from "../use-after-dialog.ts";
import { ReportCard, type Verdict } from "./report-card.tsx";
import { byPerson, messagesOf } from "./report-groups.ts";

/** The queue of open reports. */
export function Reports({ id, permissions: { may } }: SectionProps) {
    const { value, refusal, reload, more } = useReports(id);
    const [confirming, setConfirming] = useState<Verdict | null>(null);
    // One page of bans. A person beyond it is offered "Ban" again, which is harmless.
    const bans = useLoaded(id, async () => (may("ban") ? (await listSanctions(client.api, id, "bans")).items : []));
    useAfterDialog(() => Promise.all([reload(), bans.reload()]));
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    return (
        <>
            {byPerson(value.items).map((reports) => (
                <ReportCard
                    key={reports[0].user}
                    community={id}
                    reports={reports}
                    isBanned={!!bans.value?.some(({ user }) => user.id === reports[0].user)}
                    onVerdict={setConfirming}
                />
            ))}
            {!value.items.length && (
                <Panel>
                    <Empty title={text("reports.none")} />
                </Panel>
            )}
            {value.next && <Button onClick={() => attempt(more())}>{text("forms.more")}</Button>}
            {confirming && (
                <VerdictDialog community={id} {...confirming} onDone={reload} onClose={() => setConfirming(null)} />
            )}
        </>
    );
}

interface VerdictProps extends Verdict {
    community: CommunityId;
    onDone: () => Promise<void>;
    onClose: () => void;
}

function VerdictDialog({ community, step, reports, onDone, onClose }: VerdictProps) {
    const messages = deletable(community, messagesOf(reports));
    const counts = { count: reports.length, messages: messages.length };
    const run = async (values: Values) => {
        const reason = values.reason?.trim() || undefined;
        const ids = reports.map(({ id }) => id);
        if (step === "delete") await deleteQuoted(messages, reason);
        await closeReports(community, ids, step === "dismissed" ? step : "upheld", reason);
        await onDone();
    };
    return (
        <Confirm
            title={text(`reports.${step}Ask`, counts)}
            action={text(`reports.${step}`, counts)}
            isDanger={step === "delete"}
            run={run}
            onClose={onClose}
        >
            {(errors) => <ReasonField errors={errors} />}
        </Confirm>
    );
}
