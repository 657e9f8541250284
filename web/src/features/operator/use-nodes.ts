/** Node status, polled every two seconds while the page is visible, and the rates of the last few minutes. */

import { type Nodes, readNodes } from "@hubbub/sdk";
import { useEffect, useRef } from "react";
import { client, useValue } from "@/lib/client.ts";
import { createStore } from "@/lib/store.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { coresBetween, rateBetween, type Sample } from "./metrics.ts";

const POLL_INTERVAL_MS = 2_000;
/** The time span of the charts. */
export const SPAN_MS = 300_000;

/** Kept outside the component, so that navigating away leaves no gap. */
const samples = createStore<readonly Sample[]>([]);

export interface NodesNow {
    nodes: Nodes | undefined;
    samples: readonly Sample[];
    /** A node's CPU use, in cores. */
    cores: (node: number) => number | null;
}

export function useNodes() {
    const { value, refusal, reload } = useLoaded("nodes", () => readNodes(client.api), POLL_INTERVAL_MS);
    const readings = useRef<{ before: Nodes | undefined; now: Nodes | undefined }>({
        before: undefined,
        now: undefined,
    });
    if (value && value !== readings.current.now) readings.current = { before: readings.current.now, now: value };
    useEffect(() => {
        const { before } = readings.current;
        const sample = value && before && rateBetween(before, value);
        if (!sample) return;
        samples.set([...samples.get().filter(({ at }) => at > sample.at - SPAN_MS - POLL_INTERVAL_MS), sample]);
    }, [value]);
    const now: NodesNow = {
        nodes: value,
        samples: useValue(samples),
        cores: (node) => (value ? coresBetween(readings.current.before, value, node) : null),
    };
    return { now, refusal, reload };
}
