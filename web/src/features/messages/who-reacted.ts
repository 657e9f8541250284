import { listReacted, type Reaction, type RoomId, type Seq } from "@hubbub/sdk";
import { bidiIsolate } from "@/lib/bidi-isolate.ts";
import { client, nameAt } from "@/lib/client.ts";
import { text } from "@/lib/text/core.ts";
import { language } from "@/lib/text/language.ts";
import { parentOf } from "./actions.ts";

/** Names in the tooltip; the others are counted. */
const NAMED_MAX = 12;

/** The tooltip of a reaction: "Ana, Yuki and 3 more". */
export async function whoReacted(room: RoomId, seq: Seq, { emoji, count }: Reaction): Promise<string> {
    const { items } = await listReacted(client.api, room, seq, emoji);
    const names = items.slice(0, NAMED_MAX).map((user) => bidiIsolate(nameAt(user, parentOf(room) ?? room)));
    const others = count - names.length;
    if (others > 0) names.push(text("messages.others", { count: others }));
    return new Intl.ListFormat(language(), { type: "conjunction" }).format(names);
}
