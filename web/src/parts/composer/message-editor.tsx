/** A message that was sent, to be written anew in its place. */

import { asRefusal, type RoomId, type Seq } from "@hubbub/sdk";
import { type KeyboardEvent, useLayoutEffect, useMemo, useState } from "react";
import { client, useConnection, useValue } from "@/lib/client.ts";
import { editorOf } from "@/lib/editing.ts";
import { focusComposer } from "@/lib/focus-writing.ts";
import { standIn, takeStandIn } from "@/lib/stand-in.ts";
import { composing } from "@/lib/text/en/composing.ts";
import { learnWords, text as say } from "@/lib/text/text.ts";
import { why } from "@/lib/why.ts";
import { Button } from "@/ui/button.tsx";
import css from "./composer.module.css";
import { EmojiButton } from "./emoji-button.tsx";
import { goOn } from "./go-on.ts";
import { knownNames } from "./known-names.ts";
import { lengthOf } from "./length.ts";
import { lookUpNames } from "./look-up.ts";
import { namesIn, toShown, toSource } from "./names.ts";
import { sendFinished } from "./send.ts";
import { useWriting } from "./use-writing.ts";
import { WritingField } from "./writing-field.tsx";

learnWords(composing);

interface MessageEditorProps {
    room: RoomId;
    seq: Seq;
    text: string;
    /** It is over: cancelled, "saved", or with "delete" where nothing was left of the text. */
    onDone: (end?: "delete" | "saved") => void;
}

/** Passes on to the room's field what was typed after the Enter that ended the edit. */
function sendOrType(room: RoomId, parts: readonly string[]): void {
    const rest = sendFinished(room, parts);
    if (!rest) return;
    focusComposer(room);
    document.execCommand("insertText", false, rest);
}

export default function MessageEditor({ room, seq, text, onDone }: MessageEditorProps) {
    const [shown] = useState(() => toShown(text, knownNames(room)));
    const writing = useWriting(shown);
    const [isBusy, setBusy] = useState(false);
    const [problem, setProblem] = useState("");
    const { limits } = useConnection();
    const names = useMemo(() => knownNames(room), [room, writing.text]);
    const named = useMemo(() => namesIn(writing.text, names), [writing.text, names]);

    const save = async () => {
        const written = writing.current();
        const sourceNow = () => toSource(written, knownNames(room)).trimEnd();
        const excess = lengthOf(sourceNow()) - limits.text_chars;
        if (excess > 0) return setProblem(say("composer.tooLong", { count: excess }));
        if (!written.trim()) return onDone("delete");
        if (sourceNow() === text) return onDone();
        setBusy(true);
        // What is typed while the server answers is the next message, and would vanish with the editor.
        focusComposer(room);
        try {
            await lookUpNames(written, room);
            await client.edit(room, seq, sourceNow());
            onDone("saved");
        } catch (error) {
            setProblem(why(asRefusal(error)));
            setBusy(false);
            if (!client.drafts.of(room).get()) writing.field.current?.focus();
        }
    };

    // Before it is seen: the next key would go into the field that had the focus.
    const awaited = useValue(standIn);
    useLayoutEffect(() => {
        const taken = takeStandIn(editorOf(room, seq));
        if (!taken) return;
        const [words = "", ...after] = taken.parts();
        goOn(writing, words, taken);
        // Enter alone may be the repeated key that chose "Edit".
        if (!after.length || (!words && !after.join(""))) return;
        void save();
        sendOrType(room, after);
    }, [room, seq, awaited]);

    const onKeyDown = (event: KeyboardEvent) => {
        if (event.key !== "Escape") return;
        event.preventDefault();
        event.stopPropagation();
        onDone();
    };
    return (
        <div className={css.editor}>
            <div className={css.card} data-field="">
                <div className={css.row}>
                    <WritingField
                        writing={writing}
                        room={room}
                        label={say("composer.edit")}
                        named={named}
                        onSubmit={() => void save()}
                        onKeyDown={onKeyDown}
                    />
                    <EmojiButton field={writing.field} />
                </div>
            </div>
            <div className={css.editorFoot}>
                <Button kind="primary" busy={isBusy} onClick={() => void save()}>
                    {say("common.save")}
                </Button>
                <Button kind="quiet" onClick={() => onDone()}>
                    {say("common.cancel")}
                </Button>
                <p role="status" data-alert={problem ? "" : undefined}>
                    {problem || say("composer.editHint")}
                </p>
            </div>
        </div>
    );
}
