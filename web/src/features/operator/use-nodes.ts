/** Node status, polled every two seconds while the page is visible, and the rates of the last few minutes. */

import { type Nodes, readNodes } from "@hubbub/sdk";
import { useEffect, useRef } from "react";
import { client, useValue } from "@/lib/client.ts";
import { createStore } from "@/lib/store.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { coresBetween, rateBetween, type Sample } from "./metrics.ts";

const EVERY_MS = 2_000;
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
    const { value, refusal, reload } = useLoaded("nodes", () => readNodes(client.api), EVERY_MS);
    const looks = useRef<{ before: Nodes | undefined; now: Nodes | undefined }>({ before: undefined, now: undefined });
    if (value && value !== looks.current.now) looks.current = { before: looks.current.now, now: value };
    useEffect(() => {
        const { before } = looks.current;
        const sample = value && before && rateBetween(before, value);
        if (!sample) return;
        samples.set([...samples.get().filter(({ at }) => at > sample.at - SPAN_MS - EVERY_MS), sample]);
    }, [value]);
    const now: NodesNow = {
        nodes: value,
        samples: useValue(samples),
        cores: (node) => (value ? coresBetween(looks.current.before, value, node) : null),
    };
    return { now, refusal, reload };
}
