import { type Message, type Push, type RoomId, readMessage, type Seq } from "@hubbub/sdk";
import { useEffect, useState, useSyncExternalStore } from "react";
import { client } from "@/lib/client.ts";
import { indexOfSeq } from "./entries.ts";

const KEPT_MAX = 200;
/** Messages outside the windows in memory, read for a quoted line or the start of a thread. */
const read = new Map<string, Promise<Message | null>>();

/** The key of the message that a push changes. */
const changedBy = (push: Push): string =>
    push.ev === "room" && "target" in push.data ? `${push.room} ${push.data.target}` : "";

client.on("push", (push) => read.delete(changedBy(push)));

export const forgetMessages = (): void => read.clear();

/** Finds a message in the room's loaded window. */
export function findMessage(room: RoomId, seq: Seq): Message | null {
    const { messages } = client.timelines.get(room);
    const found = messages[indexOfSeq(messages, seq)];
    return found?.seq === seq ? found : null;
}

/** A message, fetched if necessary. `undefined` without a seq or while loading, `null` if it is unavailable. */
export function useMessage(room: RoomId, seq: Seq = 0): Message | null | undefined {
    const known = useSyncExternalStore(client.state.timelines.of(room).subscribe, () => findMessage(room, seq));
    const [found, setFound] = useState<Message | null>();
    const isKnown = known !== null;
    useEffect(() => {
        if (isKnown || !seq) return;
        const key = `${room} ${seq}`;
        let latest: Promise<Message | null> | null = null;
        const show = async () => {
            const reading = read.get(key) ?? readMessage(client.api, room, seq).catch(() => null);
            if (read.size >= KEPT_MAX) read.clear();
            read.set(key, reading);
            latest = reading;
            const message = await reading;
            if (!message) read.delete(key);
            if (latest === reading) setFound(message);
        };
        void show();
        const end = client.on("push", (push) => changedBy(push) === key && void show());
        return () => {
            latest = null;
            end();
        };
    }, [room, seq, isKnown]);
    return known ?? (found && found.seq !== seq ? undefined : found);
}
