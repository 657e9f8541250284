/** Reading a range of messages from a fake room. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { PAGE_SIZE, PAGES_MAX, readRange } from "../js/history.js";

const ADA = { id: "0AXT000000001", name: "ada", display: "Ada" };
const message = (seq, fields) => ({ seq, by: ADA.id, ts: "2026-01-01T00:00:00.000Z", text: "hi", deleted: false, ...fields });
/** Messages have even seqs; other events take the odd ones. */
const messagesOf = (count) => Array.from({ length: count }, (_, index) => message(2 * index + 2));

/** A `readPage` for a room whose head moves with every request. */
function room(all, head = 10_000) {
    return async ({ after }) => {
        const messages = after === undefined ? all.slice(-PAGE_SIZE) : all.filter((it) => it.seq > after).slice(0, PAGE_SIZE);
        const more = { more_before: messages[0] !== all[0], more_after: messages.at(-1) !== all.at(-1) };
        return { messages, ...more, head: head++, users: [ADA] };
    };
}

test("without a starting point, the newest page is read", async () => {
    const { messages, hasOlder, hasNewer } = await readRange(room(messagesOf(120)), null);
    assert.deepEqual([messages.length, messages.at(-1).seq, hasOlder, hasNewer], [PAGE_SIZE, 240, true, false]);
});

test("range runs from its starting point to the end and reports the earliest head", async () => {
    const all = messagesOf(120);
    const { messages, head } = await readRange(room(all, 500), 4);
    assert.deepEqual(messages.map((it) => it.seq), all.slice(1).map((it) => it.seq));
    assert.equal(head, 500);
});

test("long range is cut off and reports that newer messages exist", async () => {
    const { messages, hasOlder, hasNewer } = await readRange(room(messagesOf(1_000)), 2);
    assert.deepEqual([messages.length, hasOlder, hasNewer], [PAGE_SIZE * PAGES_MAX, false, true]);
});

test("authors and mentions get names, and imported messages keep their date", async () => {
    const imported = { ts: "2020-01-01T00:00:00.000Z" };
    const all = [message(1, { text: `<@${ADA.id}> <@0AXT000000009>` }), message(2, { by: "0AXT000000009", imported })];
    const [first, second] = (await readRange(room(all), null)).messages;
    assert.deepEqual([first.author, first.text], ["Ada", "@Ada <@0AXT000000009>"]);
    assert.deepEqual([second.author, second.time], ["Someone", imported.ts]);
});
