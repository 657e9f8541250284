import type { Message } from "@hubbub/sdk";
import { beforeEach, expect, test } from "vitest";
import { client } from "@/lib/client.ts";
import { Log } from "../../../packages/sdk/test/log.ts";
import { endSelection, refreshSelection, selection, selectRangeTo, toggleSelected } from "./selection.ts";

const log = new Log();
for (let count = 1; count <= 150; count++) log.say(`message ${count}`);
log.add("them", "message.deleted", { target: 4 });
client.people.need = () => {};
client.timelines.apply("r", { type: "window", page: log.page({}, 150) });

const message = (seq: number) => log.messages()[seq - 1] as Message;
const selected = () => selection.get().map(({ seq }) => seq);

beforeEach(() => endSelection("r"));

test("range skips deleted messages, and can shrink without losing earlier choices", () => {
    toggleSelected(message(1));
    toggleSelected(message(3));
    selectRangeTo(message(7));
    expect(selected()).toEqual([1, 3, 5, 6, 7]);
    selectRangeTo(message(5));
    toggleSelected(message(3));
    expect(selected()).toEqual([1, 5]);
});

test("range beyond the limit keeps the messages nearest to where it began", () => {
    toggleSelected(message(150));
    selectRangeTo(message(1));
    expect([selected().length, selected()[0]]).toEqual([100, 51]);
});

test("selection drops deleted messages and keeps unloaded ones", () => {
    for (const seq of [1, 2, 5]) toggleSelected(message(seq));
    refreshSelection([{ ...message(2), deleted: true }]);
    selectRangeTo(message(6));
    expect(selected()).toEqual([1, 5, 6]);
});

test("selecting in another room resets the selection", () => {
    toggleSelected({ ...message(1), room: "other" });
    selectRangeTo(message(3));
    expect(selected()).toEqual([3]);
});
