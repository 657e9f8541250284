import type { Timestamp } from "@hubbub/sdk";
import { agoOf } from "@/lib/ago.ts";
import { client } from "@/lib/client.ts";
import { useLiveText } from "@/lib/live-text.ts";
import { text } from "@/lib/text/text.ts";

/** Loaded after the thread's summary: setting up relative times takes the browser as long as drawing a room. */
export default function LastReply({ ts }: { ts: Timestamp }) {
    // The server's clock is only estimated, and a reply is never in the future.
    const ago = useLiveText(() => agoOf(ts, Math.max(client.serverNow(), Date.parse(ts))));
    return <span>{text("messages.lastReply", { ago })}</span>;
}
