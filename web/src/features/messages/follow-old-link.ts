import { type RoomId, readMessage, type Seq } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { followMove } from "./follow-move.ts";

/** Leads on from a place that is gone or hidden, if its message was moved before. The seq 0 stands for a thread. */
export async function followOldLink(room: RoomId, seq: Seq): Promise<void> {
    const from = location.pathname;
    const former = await readMessage(client.api, room, seq).catch(() => null);
    if (former?.moved_to && location.pathname === from) await followMove(former, { replace: true, opensThread: !seq });
}
