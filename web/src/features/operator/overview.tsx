import { useState } from "react";
import { numberOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { Panel } from "@/ui/panel.tsx";
import { Segments } from "@/ui/segments.tsx";
import { Health } from "./health.tsx";
import { bytesOf, percentOf, rateOf } from "./metrics.ts";
import css from "./operator.module.css";
import { RateChart } from "./rate-chart.tsx";
import type { NodesNow } from "./use-nodes.ts";

type Series = "events" | "deliveries";

export function Overview({ now: { nodes, samples, cores } }: { now: NodesNow }) {
    const [series, choose] = useState<Series>("events");
    const items = nodes?.items ?? [];
    const sum = (of: (node: (typeof items)[number]) => number) => items.reduce((all, node) => all + of(node), 0);
    const last = samples.at(-1);
    const atWork = sum((node) => cores(node.node) ?? 0);
    return (
        <>
            <dl className={css.tiles}>
                <Tile
                    name={text("rates.connections")}
                    value={numberOf(sum((node) => node.connections))}
                    hint={text("rates.sessions", { count: sum((node) => node.sessions) })}
                />
                <Tile
                    name={text("rates.events")}
                    value={last ? rateOf(last.events) : "–"}
                    hint={text("rates.eventsHint")}
                />
                <Tile
                    name={text("rates.deliveries")}
                    value={last ? rateOf(last.deliveries) : "–"}
                    hint={text("rates.deliveriesHint")}
                />
                <Tile
                    name={text("rates.memory")}
                    value={bytesOf(sum((node) => node.memory_bytes))}
                    hint={text("rates.cpu", { percent: percentOf(atWork) })}
                />
            </dl>
            <Panel
                title={text(`rates.${series}`)}
                action={
                    <Segments<Series>
                        label={text("hot.by")}
                        value={series}
                        options={[
                            { value: "events", label: text("hot.events") },
                            { value: "deliveries", label: text("hot.deliveries") },
                        ]}
                        onChange={choose}
                    />
                }
            >
                <RateChart
                    name={text(`rates.${series}`)}
                    points={samples.map((sample) => ({ at: sample.at, value: sample[series] }))}
                />
            </Panel>
            <Health />
        </>
    );
}

function Tile({ name, value, hint }: { name: string; value: string; hint: string }) {
    return (
        <div>
            <dt>{name}</dt>
            <dd>
                <b>{value}</b>
                <span>{hint}</span>
            </dd>
        </div>
    );
}
