import { expect, test } from "vitest";
import { seqOfDate } from "../src/date-search.ts";
import { emptyTimeline, reduceTimeline, WINDOW_MAX } from "../src/timeline.ts";
import type { Imported } from "../src/types.ts";
import { Log } from "./log.ts";
import { NOBODY, World } from "./world.ts";

const HOUR_MS = 3_600_000;
const ARCHIVE_BEGINS = Date.parse("2020-01-01");

function importOne(log: Log, hour: number) {
    const imported = { ts: new Date(ARCHIVE_BEGINS + hour * HOUR_MS).toISOString() } as Imported;
    return log.add("them", "message.created", { text: "old", files: [], mentions: NOBODY, imported });
}

test("imported message keeps its date and is not unread", async () => {
    const world = new World();
    const tab = await world.connectedTab();
    world.tell(importOne(world.log, 0));
    expect(tab.messages()[0]?.imported?.ts).toBe("2020-01-01T00:00:00.000Z");
    expect(tab.room()).toMatchObject({ head: 1, read: 1 });
});

test("date search handles an archive imported between newer messages", async () => {
    const log = new Log();
    for (let count = 0; count < 100; count++) log.say("before");
    for (let hour = 0; hour < 500; hour++) importOne(log, hour);
    const after = Array.from({ length: 100 }, () => log.say("after"));
    const find = (date: number) => seqOfDate(date, async (where) => log.page(where, where.limit));
    expect(await find(ARCHIVE_BEGINS + 240 * HOUR_MS)).toBe(341);
    expect(await find(0)).toBe(101);
    expect(await find(Date.parse("2023-01-01"))).toBe(1);
    expect(await find(Date.parse(after[50]?.ts ?? ""))).toBe(651);
});

test("long run of deleted messages does not push the others out of the window", () => {
    const log = new Log();
    log.say("first");
    const [message] = log.messages();
    const page = (seqs: number[]) => ({
        ...log.page(),
        head: 5_000,
        messages: seqs.map((seq) => ({ ...(message as NonNullable<typeof message>), seq, deleted: seq !== 4_000 })),
    });
    const older = Array.from({ length: WINDOW_MAX }, (_, at) => 2_000 + at);
    const line = reduceTimeline(emptyTimeline("me"), { type: "window", page: page([4_000, 4_001]) });
    const paged = reduceTimeline(line, { type: "older", page: page(older) });
    expect([paged.messages.map(({ seq }) => seq), paged.moreAfter]).toEqual([[2_000, 4_000, 4_001], false]);
});
