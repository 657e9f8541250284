/** The quick switcher's server lookup of people and public communities. */

import { listOpenCommunities, type OpenCommunity } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { client, useCommunities, useMe } from "@/lib/client.ts";
import { findPeople, isFoundBy, nameIn, type Person } from "@/parts/person/find-people.ts";
import { useChosen } from "./chosen-community.ts";

const DEBOUNCE_MS = 120;
/** Less than the time for which keys typed after Enter are held back. */
const WAIT_MS_MAX = 3_500;
/** Communities whose members are searched for one name. */
const SEARCHED_MAX = 4;
const OPEN_SHOWN_MAX = 3;

export interface Lookup {
    readonly people: readonly Person[];
    readonly communities: readonly OpenCommunity[];
    /** `waiting` until the answer for exactly this query has come; `partial` if some of it failed or is overdue. */
    readonly state: "waiting" | "partial" | "complete";
}

const NOTHING = { people: [], communities: [] };

export function useLookup(query: string): Lookup {
    const chosen = useChosen();
    const joined = useCommunities();
    const isKnown = useMe() !== null;
    const word = nameIn(query);
    const places = [...new Set([chosen, ...joined.keys()])].filter((id) => joined.has(id)).slice(0, SEARCHED_MAX);
    const queryKey = JSON.stringify([word, places, isKnown]);
    const [answer, setAnswer] = useState<Lookup & { queryKey: string }>({ ...NOTHING, state: "waiting", queryKey: "" });
    useEffect(() => {
        if (!word) return;
        const gone = new AbortController();
        const { signal } = gone;
        const lookUp = async () => {
            const [{ people, isComplete }, open] = await Promise.all([
                findPeople(places, word, signal),
                listOpenCommunities(client.api, { q: word, limit: OPEN_SHOWN_MAX }, { signal }).catch(() => null),
            ]);
            if (signal.aborted) return;
            clearTimeout(overdue);
            setAnswer({ queryKey, people, communities: open?.items ?? [], state: isComplete ? "complete" : "partial" });
        };
        const timer = isKnown ? setTimeout(lookUp, DEBOUNCE_MS) : undefined;
        const overdue = setTimeout(() => setAnswer({ ...NOTHING, queryKey, state: "partial" }), WAIT_MS_MAX);
        return () => {
            clearTimeout(timer);
            clearTimeout(overdue);
            gone.abort();
        };
    }, [queryKey]);
    if (!word) return { ...NOTHING, state: "complete" };
    if (answer.queryKey === queryKey) return answer;
    // Keep earlier results that still match, so that the list does not flicker.
    return { ...answer, people: answer.people.filter((person) => isFoundBy(word, person)), state: "waiting" };
}
