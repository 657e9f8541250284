import { expect, test } from "vitest";
import { Refusal } from "../src/refusal.ts";
import { emptyTimeline, reduceTimeline, type Timeline, type TimelineAction, WINDOW_MAX } from "../src/timeline.ts";
import type { RoomEvent } from "../src/types.ts";
import { Log, random } from "./log.ts";

const after = (line: Timeline, ...actions: TimelineAction[]) => actions.reduce(reduceTimeline, line);
const event = (event: RoomEvent): TimelineAction => ({ type: "event", event });
const texts = (line: Timeline) => line.messages.map(({ text }) => text);

test("event after a gap is buffered until the gap is filled", () => {
    const log = new Log();
    log.say("a");
    const line = after(emptyTimeline("me"), { type: "window", page: log.page() });
    const [b, c] = [log.say("b"), log.say("c")];
    const holed = after(line, event(c));
    expect(texts(holed)).toEqual(["a"]);
    expect(holed.missing).toEqual({ from: 2, to: 2 });
    const healed = after(holed, event(b));
    expect(texts(healed)).toEqual(["a", "b", "c"]);
    expect(healed.missing).toBeNull();
});

test("own reaction shows at once, counts once and rolls back if refused", () => {
    const log = new Log();
    log.say("a");
    const line = after(emptyTimeline("me"), { type: "window", page: log.page() });
    const reacting = { type: "reacting", seq: 1, emoji: "❤", on: true } as const;
    const shown = after(line, reacting);
    expect(shown.messages[0]?.reactions).toEqual([{ emoji: "❤", count: 1, me: true }]);
    const told = after(shown, event(log.add("me", "reaction.added", { target: 1, emoji: "❤️" })));
    expect(told.messages[0]?.reactions).toMatchObject([{ count: 1, me: true }]);
    expect(after(shown, { ...reacting, on: false }).messages[0]?.reactions).toEqual([]);
});

test("sent message appears once in any order of response and event", () => {
    const log = new Log();
    const at = "2026-11-22T12:00:00.000Z";
    const begun = after(emptyTimeline("me"), { type: "window", page: log.page() });
    const sending = after(begun, { type: "sending", key: "k", text: "hi", at });
    const told = event(log.say("hi", "me", "k"));
    for (const line of [
        after(sending, told, { type: "sent", key: "k", seq: 1 }),
        after(sending, { type: "sent", key: "k", seq: 1 }, told),
        after(sending, { type: "waiting", key: "k" }, { type: "window", page: log.page() }),
    ]) {
        expect(texts(line)).toEqual(["hi"]);
        expect(line.outgoing).toEqual([]);
    }
    const refusal = new Refusal({ code: "archived", message: "It is archived." });
    const refused = after(sending, { type: "refused", key: "k", refusal });
    expect(refused.outgoing[0]).toMatchObject({ state: "refused", refusal });
    expect(after(refused, { type: "discarded", key: "k" }).outgoing).toEqual([]);
});

test("memory is bounded over 50,000 messages at any scroll position", () => {
    for (const following of [true, false]) {
        const log = new Log();
        let line = after(
            emptyTimeline("me"),
            { type: "window", page: log.page() },
            { type: "following", on: following },
        );
        let longest = 0;
        for (let count = 0; count < 50_000; count++) {
            line = after(line, event(log.say("x", "them", undefined, false)));
            longest = Math.max(longest, line.messages.length);
        }
        expect(longest).toBeLessThanOrEqual(WINDOW_MAX);
        expect(line.recent.length).toBeLessThanOrEqual(600);
        // A reader at the end gets the newest messages; one who has scrolled up keeps the old ones.
        expect(line.messages.at(following ? -1 : 0)?.seq).toBe(following ? 50_000 : 1);
        expect(line.moreAfter).toBe(!following);
    }
}, 60_000);

test("timeline accepts a restored node's state", () => {
    const log = new Log();
    for (const text of ["a", "b", "c"]) log.say(text);
    const line = after(emptyTimeline("me"), { type: "window", page: log.page() });
    const restored = new Log();
    restored.say("a");
    const anew = after(line, { type: "window", page: restored.page(), anew: true });
    expect([texts(anew), anew.applied]).toEqual([["a"], 1]);
    expect(texts(after(anew, event(restored.say("other"))))).toEqual(["a", "other"]);
});

test("any order of pages, events, gaps and disconnects converges", () => {
    for (let seed = 0; seed < 60; seed++) live(seed);
}, 60_000);

function live(seed: number): void {
    const pick = random(seed);
    const log = new Log();
    const grow = () => log.grow(pick);
    for (let count = pick(80); count > 0; count--) grow();
    let line = emptyTimeline("me");
    /** Events and pages in flight. */
    let coming: RoomEvent[] = [];
    let pages: TimelineAction[] = [{ type: "window", page: log.page({}, 20) }];
    const heal = () => {
        if (line.stale) line = after(line, { type: "window", page: log.page({}, 20), anew: true });
        else if (line.missing) for (const missed of log.events.slice(line.applied)) line = after(line, event(missed));
    };
    for (let step = 0; step < 150; step++) {
        const first = line.messages[0]?.seq;
        const last = line.messages.at(-1)?.seq;
        switch (pick(12)) {
            case 0:
                if (first && line.moreBefore) pages.push({ type: "older", page: log.page({ before: first }, 15) });
                break;
            case 1:
                if (last && line.moreAfter) pages.push({ type: "newer", page: log.page({ after: last }, 15) });
                break;
            case 2:
                if (pick(4) === 0)
                    pages.push({ type: "window", page: log.page({ around: 1 + pick(log.events.length) }, 20) });
                break;
            case 3: {
                // Like the client, apply a page only if the window's edge has not moved since the request.
                const [page] = pages.splice(pick(pages.length), 1);
                const fits =
                    page?.type === "window" ||
                    (page?.type === "older" && page.page.messages.every(({ seq }) => seq < (first ?? 0))) ||
                    (page?.type === "newer" && (page.page.messages[0]?.seq ?? 0) > (last ?? 0));
                if (page && fits) line = after(line, page);
                pages = page?.type === "window" ? [] : pages;
                break;
            }
            case 4:
                // A disconnect loses the events in flight.
                if (pick(3) === 0) coming = [];
                break;
            case 5:
                line = after(line, { type: "gap", to: log.events.length });
                heal();
                break;
            case 6:
            case 7:
            case 8: {
                const told = coming.shift();
                if (told) line = after(line, event(told));
                break;
            }
            default:
                coming.push(grow());
        }
        if (pick(5) === 0) heal();
    }
    if (!line.loaded) line = after(line, { type: "window", page: log.page({}, 20) });
    line = after(line, { type: "gap", to: log.events.length });
    heal();
    heal();
    const fresh = log.messages();
    const from = line.messages[0]?.seq ?? 1;
    const to = line.moreAfter ? (line.messages.at(-1)?.seq ?? 0) : Number.POSITIVE_INFINITY;
    const expected = fresh.filter(({ seq }) => seq >= from && seq <= to);
    expect(
        line.messages.map(({ asOf: _, ...message }) => message),
        `seed ${seed}`,
    ).toEqual(expected);
    expect(line.applied).toBe(log.events.length);
    expect(line.moreBefore).toBe(fresh.some(({ seq }) => seq < from));
}
