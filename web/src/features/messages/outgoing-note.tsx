import type { Outgoing, Refusal, RoomId } from "@hubbub/sdk";
import { CircleAlert, Clock } from "lucide-react";
import { lazy, useEffect, useReducer, useState } from "react";
import { agoOf } from "@/lib/ago.ts";
import { client } from "@/lib/client.ts";
import { editorOf } from "@/lib/editing.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { focusComposer } from "@/lib/focus-composer.ts";
import { dropTempField, openTempField } from "@/lib/temp-field.ts";
import { text } from "@/lib/text/core.ts";
import { Boundary } from "@/ui/boundary.tsx";
import css from "./message-row.module.css";

const MessageEditor = lazy(() => import("@/parts/composer/message-editor.tsx"));

/** Stands in for the seq of a refused message; real ones start at 1. */
const NO_SEQ = 0;

/** An outgoing message's status, or its error and recovery actions. */
export function OutgoingNote({ room, outgoing }: { room: RoomId; outgoing: Outgoing }) {
    const { key, state, refusal, retryAt } = outgoing;
    const [isEditing, setEditing] = useState(false);
    const edit = () => {
        openTempField(editorOf(room, NO_SEQ), text("messages.edit")).onDrop = () => setEditing(false);
        setEditing(true);
    };
    const close = (end?: "delete" | "saved") => {
        dropTempField(editorOf(room, NO_SEQ));
        setEditing(false);
        if (end) client.discard(room, key);
        focusComposer(room);
    };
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
    if (isEditing) {
        const { replyTo, alsoToRoom, files } = outgoing;
        return (
            <Boundary instead={null} onFail={() => close()}>
                <MessageEditor
                    room={room}
                    seq={NO_SEQ}
                    text={outgoing.text}
                    mayBeEmpty={!!files}
                    onSave={(edited) => client.send(room, edited, replyTo, alsoToRoom, files)}
                    onDone={close}
                />
            </Boundary>
        );
    }
    return (
        <p className={`${css.note} ${css.refused}`} role="alert">
            <CircleAlert size={14} aria-hidden="true" />
            <span>
                {text("messages.notSent")} {refusal && errorMessage(refusal)}
            </span>
            <button type="button" onClick={edit}>
                {text("messages.edit")}
            </button>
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

/** Shows the reason for a delay, and the time left. */
function Countdown({ refusal, until }: { refusal: Refusal; until: number }) {
    const [, tick] = useReducer((count: number) => count + 1, 0);
    useEffect(() => {
        const timer = setInterval(tick, 1_000);
        return () => clearInterval(timer);
    }, []);
    const when = agoOf(Math.max(until, Date.now()), Date.now());
    return text(refusal.code === "slow_mode" ? "messages.waitingSlow" : "messages.waitingBusy", { when });
}
