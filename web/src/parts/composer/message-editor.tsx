/** Edits a message in place. */

import { asRefusal, type RoomId, type Seq } from "@hubbub/sdk";
import { useLayoutEffect, useState } from "react";
import { client, useConnection, useValue } from "@/lib/client.ts";
import { editorOf } from "@/lib/editing.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { focusComposer } from "@/lib/focus-composer.ts";
import { takeTempField, tempField } from "@/lib/temp-field.ts";
import { text as say } from "@/lib/text/text.ts";
import { Button } from "@/ui/button.tsx";
import frame from "./composer.module.css";
import { EditorField } from "./editor-field.tsx";
import { EmojiButton } from "./emoji-button.tsx";
import { knownNames } from "./known-names.ts";
import { lengthOf } from "./length.ts";
import { lookUpNames, toMessage } from "./look-up.ts";
import { toShown } from "./names.ts";
import { resumeTyping } from "./resume-typing.ts";
import { sendFinished } from "./send.ts";
import css from "./tools.module.css";
import { useWriting } from "./use-writing.ts";

interface MessageEditorProps {
    room: RoomId;
    seq: Seq;
    text: string;
    /** Whether the message stays without its text, as one with files does. */
    mayBeEmpty?: boolean;
    /** Takes the new text of a message that was never accepted, and so has no seq to edit. */
    onSave?: (text: string) => void;
    /** Called without a value on cancel, with "saved", or with "delete" if the text was emptied. */
    onDone: (end?: "delete" | "saved") => void;
}

/** Forwards to the composer any text typed after the Enter that ended the edit. */
function sendOrType(room: RoomId, parts: readonly string[]): void {
    const rest = sendFinished(room, parts);
    if (!rest) return;
    focusComposer(room);
    document.execCommand("insertText", false, rest);
}

export default function MessageEditor({ room, seq, text, mayBeEmpty, onSave, onDone }: MessageEditorProps) {
    const [shown] = useState(() => toShown(text, knownNames(room)));
    const writing = useWriting(shown);
    const [isBusy, setBusy] = useState(false);
    const [problem, setProblem] = useState("");
    const { limits } = useConnection();

    const save = async () => {
        const written = writing.current();
        const sourceNow = () => toMessage(written, room).trimEnd();
        const excess = lengthOf(sourceNow()) - limits.text_chars;
        if (excess > 0) return setProblem(say("composer.tooLong", { count: excess }));
        if (!written.trim() && !mayBeEmpty) return onDone("delete");
        if (sourceNow() === text) return onDone();
        setBusy(true);
        // Text typed while saving belongs to the next message, and would vanish with the editor.
        focusComposer(room);
        try {
            await lookUpNames(written, room);
            if (onSave) onSave(sourceNow());
            else await client.edit(room, seq, sourceNow());
            onDone("saved");
        } catch (error) {
            setProblem(errorMessage(asRefusal(error)));
            setBusy(false);
            if (!client.drafts.of(room).get()) writing.field.current?.focus();
        }
    };

    // A layout effect, or the next key would go to the previously focused field.
    const awaited = useValue(tempField);
    useLayoutEffect(() => {
        const taken = takeTempField(editorOf(room, seq));
        if (!taken) return;
        const [words = "", ...after] = taken.parts();
        resumeTyping(writing, words, taken);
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
            <div className={frame.card} data-field="">
                <div className={frame.row}>
                    <EditorField
                        label={say("composer.edit")}
                        writing={writing}
                        room={room}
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
