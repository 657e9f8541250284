/** Checks of the request types. `npm run check` compiles this file; nothing runs it. */

import { expectTypeOf } from "vitest";
import type { Connection } from "../src/connection.ts";
import type { Client, History, SearchAnswer } from "../src/index.ts";

declare const client: Client;
declare const connection: Connection;
declare const op: string;
const room = "r";

// The op determines the answer.
const sent = await client.request("send", { room, key: "k", text: "Hello" });
expectTypeOf(sent.seq).toEqualTypeOf<number>();

// The contract agrees with the types that the node generates.
expectTypeOf(await connection.request("history", { room })).toExtend<History>();
expectTypeOf(await connection.request("search", { q: "tide" })).toExtend<SearchAnswer>();

// The SDK itself can only make requests that the contract has.
// @ts-expect-error there is no such op
connection.request("shout", { room });
// @ts-expect-error `seq` is required
connection.request("read", { room });
// @ts-expect-error there is no such mode
connection.request("subscribe", { room, mode: "loud" });

// Programs may still pass any op and name the answer's type themselves.
expectTypeOf(await client.request<{ wind: number }>("weather", {})).toEqualTypeOf<{ wind: number }>();
expectTypeOf(await client.request<{ ts: string }>("send", { room })).toEqualTypeOf<{ ts: string }>();
expectTypeOf(await client.request(op, {})).toBeUnknown();
// biome-ignore lint/suspicious/noExplicitAny: a program may have written this
expectTypeOf(await client.request<any>("pin", { room, seq: 1 })).toBeAny();
export const pinned: Promise<{ event_seq: number }> = client.request("pin", { room, seq: 1 });
