import { Refusal, type SearchAnswer, type SearchHit } from "@hubbub/sdk";
import { expect, test } from "vitest";
import { isContinued, resultsOf, withEdited, withoutDeleted } from "./results.ts";
import { type Ask, Search } from "./search.ts";

const hit = (seq: number, room = "R", ts = "2026-05-03T12:00:00.000Z"): SearchHit => ({
    room,
    seq,
    ts,
    by: "U",
    text: `message ${seq}`,
    highlights: [],
    score: 1,
});

const answer = (items: SearchHit[], next: string | null = null): SearchAnswer => ({
    items,
    next,
    total: 3,
    threads: [],
    users: [],
    counts: null,
    corrections: [],
    complete: true,
    indexed_through: {},
});

/** A server that answers with these pages, by cursor. */
function serverOf(pages: Record<string, SearchAnswer | Refusal>): Ask & { cursors: (string | null)[] } {
    const cursors: (string | null)[] = [];
    const fetchPage = async (cursor: string | null) => {
        cursors.push(cursor);
        const page = pages[cursor ?? "first"];
        if (!page || page instanceof Refusal) throw page ?? new Error("no such page");
        return page;
    };
    return Object.assign(fetchPage, { cursors });
}

const seqs = (search: Search) => search.state.get().results?.hits.map(({ seq }) => seq);

test("next page appends without duplicates", async () => {
    const fetchPage = serverOf({ first: answer([hit(3), hit(2)], "older"), older: answer([hit(2), hit(1)]) });
    const search = new Search(fetchPage);
    await search.again();
    await Promise.all([search.more(), search.more()]);
    await search.more();
    expect(seqs(search)).toEqual([3, 2, 1]);
    expect(fetchPage.cursors).toEqual([null, "older"]);
});

test("failed page keeps the results and can be retried", async () => {
    const pages: Record<string, SearchAnswer | Refusal> = {
        first: answer([hit(3)], "older"),
        older: new Refusal({ code: "busy", message: "busy" }),
    };
    const search = new Search(serverOf(pages));
    await search.again();
    await search.more();
    expect(search.state.get()).toMatchObject({ refusal: { code: "busy" }, asking: null });
    pages.older = answer([hit(1)]);
    await search.more();
    expect(seqs(search)).toEqual([3, 1]);
    expect(search.state.get().refusal).toBeNull();
});

test("stale response is dropped", async () => {
    const waiting: ((answer: SearchAnswer) => void)[] = [];
    const search = new Search(() => new Promise((resolve) => waiting.push(resolve)));
    const [slow, fast] = [search.again(), search.again()];
    waiting[1]?.(answer([hit(2)]));
    waiting[0]?.(answer([hit(1)]));
    await Promise.all([slow, fast]);
    expect(seqs(search)).toEqual([2]);
});

test("results are grouped by room and day", () => {
    const later = "2026-05-07T12:00:00.000Z";
    expect(isContinued(hit(9), hit(8))).toBe(true);
    expect(isContinued(hit(9), hit(8, "other"))).toBe(false);
    expect(isContinued(hit(9), hit(8, "R", later))).toBe(false);
    expect(isContinued(undefined, hit(8))).toBe(false);
});

test("deleted message is removed from the results", () => {
    const results = resultsOf(answer([hit(3), hit(2)]));
    expect(withoutDeleted(results, ({ seq }) => seq === 3)).toMatchObject({ hits: [{ seq: 2 }], total: 2 });
    expect(withoutDeleted(results, () => false)).toBe(results);
});

test("edited message shows its current text", () => {
    const results = resultsOf(answer([hit(3), hit(2)]));
    expect(withEdited(results, "R/3", "changed").hits.map(({ text }) => text)).toEqual(["changed", "message 2"]);
    expect(withEdited(results, "other/3", "changed")).toBe(results);
});
