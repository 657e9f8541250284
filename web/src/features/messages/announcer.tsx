import type { RoomEvent, RoomId } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { client, nameAt } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { wordsOf } from "@/parts/files/kind.ts";
import { excerptOf } from "@/parts/markdown/excerpt.ts";

const INTERVAL_MS = 2_000;
/** Messages within this time are announced together. */
const COLLECT_MS = 300;
const READ_OUT_MAX = 2;

type Created = Extract<RoomEvent, { type: "message.created" }>;

/** Reads new messages out for screen readers: at most one announcement in two seconds, never one's own. */
export function Announcer({ room }: { room: RoomId }) {
    const [words, say] = useState("");
    useEffect(() => {
        let waiting: Created[] = [];
        let saidAt = 0;
        let timer: ReturnType<typeof setTimeout> | undefined;
        const announce = () => {
            timer = undefined;
            saidAt = Date.now();
            say(
                waiting.length > READ_OUT_MAX
                    ? text("messages.cameMany", { count: waiting.length })
                    : waiting.map(line).join(" "),
            );
            waiting = [];
        };
        const end = client.on("push", (push) => {
            if (push.ev !== "room" || push.type !== "message.created" || push.room !== room) return;
            if (push.data.imported || push.data.moved || push.by === client.state.me.get()?.id) return;
            waiting.push(push);
            timer ??= setTimeout(announce, Math.max(COLLECT_MS, saidAt + INTERVAL_MS - Date.now()));
        });
        return () => {
            clearTimeout(timer);
            end();
        };
    }, [room]);
    return (
        <div className="visually-hidden" aria-live="polite">
            {words}
        </div>
    );
}

function line({ by, data }: Created): string {
    const name = nameAt(client.state.users.get(by)) ?? text("common.someone");
    return text("messages.came", { name, words: excerptOf(wordsOf(data)) });
}
