import { cancelJob, type Job, type JobKind, listJobs, readJobKinds, retryJob } from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { asSentence } from "@/lib/error-message.ts";
import { numberOf, shortMomentOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Badge, Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { spanOf } from "./metrics.ts";
import css from "./operator.module.css";

const POLL_INTERVAL_MS = 5_000;
const BADGES = {
    scheduled: "plain",
    waiting: "plain",
    running: "accent",
    retrying: "warn",
    given_up: "danger",
} as const;

const needsAttention = (kind: JobKind) => Boolean(kind.error) || kind.given_up > 0;
/** The server puts the names of settings in backticks. */
const reasonOf = (error: string) => asSentence(error.replaceAll("`", ""));

/** The kinds of background work, and the stored jobs of those that need attention. */
export function Jobs() {
    const { value, refusal, reload } = useLoaded("job kinds", () => readJobKinds(client.api), POLL_INTERVAL_MS);
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    const troubled = value.filter(needsAttention);
    const busiestFirst = [...value].sort((one, other) => other.waiting - one.waiting);
    return (
        <>
            {troubled.map((kind) => (
                <Trouble key={kind.kind} kind={kind} onChange={reload} />
            ))}
            <Panel
                title={text("jobs.kinds")}
                hint={text("jobs.kindsHint")}
                action={!troubled.length && <Badge kind="ok">{text("jobs.fine")}</Badge>}
            >
                {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable area must be reachable by keyboard */}
                <section className={css.scroll} tabIndex={0} aria-label={text("jobs.kinds")}>
                    <table className={css.table} data-dense>
                        <thead>
                            <tr>
                                <th>{text("jobs.kind")}</th>
                                <th data-number>{text("jobs.waiting")}</th>
                                <th data-number>{text("jobs.oldest")}</th>
                                <th data-number>{text("jobs.given_up")}</th>
                                <th data-number>{text("jobs.done")}</th>
                                <th data-number>{text("jobs.failed")}</th>
                            </tr>
                        </thead>
                        <tbody>
                            {busiestFirst.map((kind) => (
                                <tr key={kind.kind}>
                                    <td>{kind.kind}</td>
                                    <td data-number>{numberOf(kind.waiting)}</td>
                                    <td data-number>{kind.waiting ? spanOf(kind.oldest_s * 1_000) : ""}</td>
                                    <td data-number>{numberOf(kind.given_up)}</td>
                                    <td data-number>{numberOf(kind.done_total)}</td>
                                    <td data-number>{numberOf(kind.failed_total)}</td>
                                </tr>
                            ))}
                        </tbody>
                    </table>
                </section>
            </Panel>
        </>
    );
}

/** A kind that is failing or has given up, with its oldest stored jobs. */
function Trouble({ kind: { kind, error }, onChange }: { kind: JobKind; onChange: () => Promise<void> }) {
    const { value, reload } = useLoaded(kind, () => listJobs(client.api, kind), POLL_INTERVAL_MS);
    const [toCancel, setToCancel] = useState<Job | null>(null);
    const change = async (request: Promise<Job>) => {
        await request;
        await Promise.all([reload(), onChange()]);
    };
    return (
        <Panel title={kind}>
            {value?.items.length === 0 && error && <Row title={text("jobs.failing")} hint={reasonOf(error)} />}
            {value?.items.map((job) => (
                <Row key={job.id} title={<JobTitle job={job} />} hint={job.error && reasonOf(job.error)}>
                    <Button onClick={() => attempt(change(retryJob(client.api, job.id)))}>{text("jobs.retry")}</Button>
                    {!job.periodic && (
                        <Button kind="quiet" onClick={() => setToCancel(job)}>
                            {text("jobs.cancel")}
                        </Button>
                    )}
                </Row>
            ))}
            {value?.next && <Row title="" hint={text("jobs.more", { kind })} />}
            {toCancel && (
                <Confirm
                    title={text("jobs.cancelTitle")}
                    action={text("jobs.cancel")}
                    isDanger
                    run={() => change(cancelJob(client.api, toCancel.id))}
                    onClose={() => setToCancel(null)}
                >
                    {text("jobs.cancelHint")}
                </Confirm>
            )}
        </Panel>
    );
}

function JobTitle({ job: { since, attempts, state } }: { job: Job }) {
    return (
        <>
            {`${shortMomentOf(since)} · ${text("jobs.attempts", { count: attempts })}`}
            <Badge kind={BADGES[state]}>{text(`jobs.${state}`)}</Badge>
        </>
    );
}
