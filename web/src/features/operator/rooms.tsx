import { type HotBy, type HotRoom, readHotRooms } from "@hubbub/sdk";
import { useState } from "react";
import { client, useCommunities } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Panel, Row } from "@/ui/panel.tsx";
import { Segments } from "@/ui/segments.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { bytesOf, percentOf, rateOf } from "./metrics.ts";
import { useCluster } from "./node-list.tsx";
import { Placement } from "./placement.tsx";
import css from "./rooms.module.css";

const POLL_INTERVAL_MS = 4_000;
const MEASURES: readonly HotBy[] = ["cpu", "deliveries", "bytes"];

export function Rooms() {
    const cluster = useCluster().value;
    const [by, choose] = useState<HotBy>("cpu");
    const { value, refusal, reload } = useLoaded(by, () => readHotRooms(client.api, by), POLL_INTERVAL_MS);
    const communities = useCommunities();
    const nameOf = (node: number) => cluster?.members.find((member) => member.node === node)?.name ?? String(node);
    const dearest = value?.rooms[0] ? costOf(value.rooms[0], by) : 0;
    return (
        <>
            {cluster && <Placement cluster={cluster} />}
            <Panel
                title={text("hot.title")}
                action={
                    <Segments<HotBy>
                        label={text("hot.by")}
                        value={by}
                        options={MEASURES.map((measure) => ({ value: measure, label: text(`hot.${measure}`) }))}
                        onChange={choose}
                    />
                }
            >
                {value && !dearest && <Row title="" hint={text("hot.none")} />}
                {dearest > 0 && (
                    <ol className={css.rooms}>
                        {value?.rooms.map((room) => (
                            <li key={room.room} ref={share(costOf(room, by) / dearest)}>
                                <b>{room.name ?? text(room.community ? "hot.community" : "hot.conversation")}</b>
                                <span>
                                    {[communities.get(room.community ?? "")?.name, cluster && nameOf(room.owner)]
                                        .filter(Boolean)
                                        .join(" · ")}
                                </span>
                                <data value={costOf(room, by)}>{formatLoad(room, by)}</data>
                            </li>
                        ))}
                    </ol>
                )}
                {!value && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
            </Panel>
        </>
    );
}

/** Sets the length of a room's bar. */
const share = (part: number) => (element: HTMLElement | null) => {
    element?.style.setProperty("--share", `${part * 100}%`);
};

const costOf = (room: HotRoom, by: HotBy): number =>
    ({ cpu: room.cpu_ms_per_s, deliveries: room.deliveries_per_s, bytes: room.bytes_per_s })[by];

function formatLoad(room: HotRoom, by: HotBy): string {
    if (by === "cpu") return text("rates.cpu", { percent: percentOf(room.cpu_ms_per_s / 1_000) });
    const value = by === "bytes" ? bytesOf(room.bytes_per_s) : rateOf(room.deliveries_per_s);
    return text("hot.perSecond", { value });
}
