import { type BackupFile, type BackupStanding, listBackups, readBackups, startBackup } from "@hubbub/sdk";
import { CircleCheck, Clock, DatabaseBackup, TriangleAlert } from "lucide-react";
import { useEffect, useState } from "react";
import { agoOf } from "@/lib/ago.ts";
import { client } from "@/lib/client.ts";
import { asSentence } from "@/lib/error-message.ts";
import { momentOf } from "@/lib/format.ts";
import { LiveText } from "@/lib/live-text.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Button } from "@/ui/button.tsx";
import { CopyField } from "@/ui/copy-field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Badge, Panel, Row } from "@/ui/panel.tsx";
import { Progress } from "@/ui/progress.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./backups.module.css";
import { bytesOf } from "./metrics.ts";
import pageCss from "./operator.module.css";

const POLL_INTERVAL_MS = 10_000;
/** The polling interval while a backup is running. */
const FAST_POLL_INTERVAL_MS = 1_000;
const SCHEDULE = `[backup]
folder = "/var/lib/hubbub/backups"
every = "24h"
keep = 7`;

export function Backups() {
    const [isRunning, setRunning] = useState(false);
    const intervalMs = isRunning ? FAST_POLL_INTERVAL_MS : POLL_INTERVAL_MS;
    const { value, refusal, reload, change } = useLoaded("backups", () => readBackups(client.api), intervalMs);
    const running = value?.running ?? null;
    useEffect(() => setRunning(running !== null), [running]);
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    const { due, missed, failure, scheduled } = value;
    return (
        <>
            {(missed || failure) && (
                <div className={pageCss.stale} role="status">
                    {missed && <p>{text("backups.missed")}</p>}
                    {failure && <p>{text("backups.failed", { why: asSentence(failure) })}</p>}
                </div>
            )}
            <Panel>
                <LastBackup standing={value} onStart={(now) => change(() => now)} />
                {due && <Row icon={<Clock size={20} />} title={text("backups.due")} hint={momentOf(due)} />}
            </Panel>
            <Files intervalMs={intervalMs} />
            {!scheduled && (
                <Panel title={text("backups.unscheduled")}>
                    <div className={pageCss.command}>
                        <p>{text("backups.unscheduledHint")}</p>
                        <pre>{SCHEDULE}</pre>
                    </div>
                </Panel>
            )}
        </>
    );
}

interface LastBackupProps {
    standing: BackupStanding;
    onStart: (now: BackupStanding) => void;
}

function LastBackup({ standing: { last, running }, onStart }: LastBackupProps) {
    const form = useForm({
        run: async () => onStart(await startBackup(client.api)),
        explain: ({ code }) => (code === "rate_limited" ? { form: text("backups.young") } : undefined),
    });
    return (
        <form {...form.props} className={css.last}>
            {running ? (
                <Row
                    icon={<DatabaseBackup size={20} />}
                    title={text("backups.running")}
                    hint={
                        <Progress
                            label={text("backups.running")}
                            share={running.rows_total ? running.rows / running.rows_total : undefined}
                        />
                    }
                />
            ) : (
                <Row
                    icon={
                        last ? (
                            <CircleCheck size={20} className={pageCss.good} />
                        ) : (
                            <TriangleAlert size={20} className={pageCss.bad} />
                        )
                    }
                    title={
                        last ? (
                            <LiveText words={() => text("backups.made", { ago: agoOf(last.cut) })} />
                        ) : (
                            text("backups.none")
                        )
                    }
                    hint={
                        last
                            ? `${momentOf(last.cut)} · ${text("backups.file", { size: bytesOf(last.bytes), node: last.node })}`
                            : text("backups.noneHint")
                    }
                >
                    <Button kind="primary" type="submit" busy={form.isBusy}>
                        {text("backups.now")}
                    </Button>
                </Row>
            )}
            <FormNote form={form} />
        </form>
    );
}

/** The files that this node can reach. Other nodes of a cluster may have different ones. */
function Files({ intervalMs }: { intervalMs: number }) {
    const { value, refusal, reload } = useLoaded("files", () => listBackups(client.api), intervalMs);
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    const [newest] = value.items;
    return (
        <>
            <Panel title={text("backups.files")} hint={text("backups.folder", { folder: value.folder })}>
                {value.items.map((file) => (
                    <FileRow key={file.file} file={file} />
                ))}
                {!newest && <Row title="" hint={text("backups.noFiles")} />}
            </Panel>
            {newest && (
                <Panel title={text("backups.verify")}>
                    <div className={pageCss.command}>
                        <p>{text("backups.verifyHint")}</p>
                        <CopyField label={text("backups.verify")} value={`hubbub backup verify ${newest.file}`} />
                    </div>
                </Panel>
            )}
        </>
    );
}

/** The badge for each state that needs attention. */
const KINDS = {
    sealed: "plain",
    newer: "warn",
    cut_short: "danger",
    damaged: "danger",
    unreadable: "danger",
} as const;

function FileRow({ file: { file, cut, bytes, events, state } }: { file: BackupFile }) {
    const facts = [bytesOf(bytes), events && text("backups.events", { count: events })];
    return (
        <Row
            title={
                <>
                    {momentOf(cut)}
                    {state !== "complete" && state in KINDS && (
                        <Badge kind={KINDS[state]}>{text(`backups.${state}`)}</Badge>
                    )}
                </>
            }
            hint={[...facts, file.slice(file.lastIndexOf("/") + 1)].filter(Boolean).join(" · ")}
        />
    );
}
