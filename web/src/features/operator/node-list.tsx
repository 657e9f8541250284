import { type ClusterView, type Refusal, readCluster, readSettings } from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { numberOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { type Loaded, useLoaded } from "@/lib/use-loaded.ts";
import { CopyField } from "@/ui/copy-field.tsx";
import { Panel } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { spanOf } from "./metrics.ts";
import { NodeTable } from "./node-table.tsx";
import css from "./operator.module.css";
import type { NodesNow } from "./use-nodes.ts";

const POLL_INTERVAL_MS = 2_000;

/** The cluster, or `null` for a standalone node, which is not polled again. */
export function useCluster(): Loaded<ClusterView | null> {
    const [isAlone, setAlone] = useState(false);
    const read = () =>
        readCluster(client.api).catch((refusal: Refusal) => {
            if (refusal.code !== "conflict") throw refusal;
            setAlone(true);
            return null;
        });
    return useLoaded("cluster", isAlone ? async () => null : read, isAlone ? 0 : POLL_INTERVAL_MS);
}

export function NodeList({ now }: { now: NodesNow }) {
    const { value: cluster, refusal, reload } = useCluster();
    if (cluster === undefined) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    return cluster ? <NodeTable cluster={cluster} now={now} onChange={reload} /> : <OneNode now={now} />;
}

function OneNode({ now }: { now: NodesNow }) {
    const { value: settings } = useLoaded("settings", () => readSettings(client.api));
    const node = now.nodes?.items[0];
    const facts = [
        [text("nodes.version"), node?.version],
        [text("nodes.runs"), node?.up_ms && spanOf(node.up_ms)],
        [text("nodes.listens"), settings && `${settings.listen}${settings.tls ? " (TLS)" : ""}`],
        [text("nodes.store"), settings?.store],
        [text("nodes.registration"), settings && text(`nodes.registration.${settings.registration}`)],
        [text("nodes.active"), node && numberOf(node.rooms_active)],
        [text("nodes.waiting"), node && numberOf(node.appends_waiting)],
        [text("nodes.failed"), node && numberOf(node.actors_failed)],
    ];
    return (
        <>
            <Panel title={text("nodes.single")} hint={text("nodes.singleHint")}>
                <dl className={css.facts}>
                    {facts.map(([name, value]) => (
                        <div key={name}>
                            <dt>{name}</dt>
                            <dd>{value || "–"}</dd>
                        </div>
                    ))}
                </dl>
            </Panel>
            <Panel title={text("nodes.more")}>
                <div className={css.command}>
                    <p>{text("nodes.moreHint")}</p>
                    <CopyField label={text("operator.command")} value="hubbub init" />
                </div>
            </Panel>
        </>
    );
}
