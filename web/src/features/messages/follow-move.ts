import { asRefusal, locateMessage, type Message } from "@hubbub/sdk";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/core.ts";
import { toast } from "@/ui/toasts.tsx";

const UNREADABLE = ["not_found", "not_member", "forbidden"];

interface FollowOptions {
    /** Replaces the history entry, so that Back is not redirected again. */
    replace?: boolean;
    /** Opens the message's thread, if it has one. In a forum it is always opened. */
    opensThread?: boolean;
}

/** Navigates to a moved message's new location, or shows why it cannot. */
export async function followMove(
    { moved_to }: Pick<Message, "moved_to">,
    { replace = false, opensThread }: FollowOptions = {},
): Promise<void> {
    if (!moved_to) return toast(text("messages.deleted"));
    const from = location.pathname;
    try {
        const { room, seq, thread } = await locateMessage(client.api, moved_to);
        const entry = await client.findRoom(room);
        if (location.pathname !== from) return;
        if (entry?.parent) navigate(routes.thread(entry.parent.room, room, seq), { replace });
        else if (thread && (opensThread || entry?.kind === "forum"))
            navigate(routes.thread(room, thread.room), { replace });
        else navigate(routes.message(room, seq), { replace });
    } catch (error) {
        if (!UNREADABLE.includes(asRefusal(error).code)) throw error;
        toast(text("move.unreadable"));
    }
}
