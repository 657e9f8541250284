import type { Outgoing, Refusal, RoomId } from "@hubbub/sdk";
import { CircleAlert, Clock } from "lucide-react";
import { useEffect, useReducer } from "react";
import { agoOf } from "@/lib/ago.ts";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import css from "./message-row.module.css";

/** Where a message is on its way, or why it did not arrive and what can be done. */
export function OutgoingNote({ room, outgoing }: { room: RoomId; outgoing: Outgoing }) {
    const { key, state, refusal, retryAt } = outgoing;
    if (state === "sending" || state === "sent")
        return <span className="visually-hidden">{text("messages.sending")}</span>;
    if (state === "waiting") {
        return (
            <p className={css.note}>
                <Clock size={14} aria-hidden="true" />
                {refusal && retryAt ? <Countdown refusal={refusal} until={retryAt} /> : text("messages.waiting")}
            </p>
        );
    }
    return (
        <p className={`${css.note} ${css.refused}`} role="alert">
            <CircleAlert size={14} aria-hidden="true" />
            <span>
                {text("messages.notSent")} {refusal && errorMessage(refusal)}
            </span>
            <button type="button" onClick={() => client.retry(room, key)}>
                {text("common.retry")}
            </button>
            {outgoing.files && outgoing.text && (
                <button
                    type="button"
                    onClick={() => {
                        client.discard(room, key);
                        client.send(room, outgoing.text, outgoing.replyTo, outgoing.alsoToRoom);
                    }}
                >
                    {text("files.sendWithout")}
                </button>
            )}
            <button type="button" onClick={() => client.discard(room, key)}>
                {text("messages.discard")}
            </button>
        </p>
    );
}

/** What the server asked to wait for, and how much longer. */
function Countdown({ refusal, until }: { refusal: Refusal; until: number }) {
    const [, tick] = useReducer((count: number) => count + 1, 0);
    useEffect(() => {
        const timer = setInterval(tick, 1_000);
        return () => clearInterval(timer);
    }, []);
    const when = agoOf(Math.max(until, Date.now()), Date.now());
    return text(refusal.code === "slow_mode" ? "messages.waitingSlow" : "messages.waitingBusy", { when });
}
