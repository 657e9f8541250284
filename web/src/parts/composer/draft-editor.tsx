/** The composer's editor as a field of a form, for a longer text: Enter starts a new line, and Ctrl-Enter submits. */

import type { RoomId } from "@hubbub/sdk";
import { useId, useLayoutEffect, useRef } from "react";
import { AddFiles, Uploads } from "@/parts/files/add-files.tsx";
import fieldCss from "@/ui/field.module.css";
import frame from "./composer.module.css";
import { DraftConflict } from "./draft-conflict.tsx";
import css from "./draft-editor.module.css";
import { EditorField } from "./editor-field.tsx";
import { EmojiButton } from "./emoji-button.tsx";
import { Formatting } from "./formatting.tsx";
import { toMessage } from "./look-up.ts";
import { useMessageDraft } from "./use-message-draft.ts";

interface DraftEditorProps {
    /** The room whose draft and files are edited. */
    room: RoomId;
    /** The name under which the form gets the Markdown. */
    name: string;
    label: string;
    error?: string | undefined;
}

export function DraftEditor({ room, name, label, error }: DraftEditorProps) {
    const id = useId();
    const writing = useMessageDraft(room);
    const value = useRef<HTMLInputElement>(null);
    // The form clears a field's error when that field reports an input.
    useLayoutEffect(() => void value.current?.dispatchEvent(new Event("input", { bubbles: true })), [writing.text]);
    useLayoutEffect(() => {
        const element = writing.field.current?.element;
        element?.setAttribute("aria-invalid", String(!!error));
        element?.setAttribute("aria-describedby", id);
    });
    const onKeyDown = (event: KeyboardEvent) => {
        if (event.key !== "Enter" || event.ctrlKey || event.metaKey) return;
        event.preventDefault();
        event.stopPropagation();
        writing.field.current?.breakLine();
    };
    const onSubmit = () => value.current?.form?.requestSubmit();
    return (
        <div className={`${fieldCss.field} ${css.editor}`}>
            <b aria-hidden="true">{label}</b>
            <input ref={value} type="hidden" name={name} value={writing.text} required />
            <DraftConflict room={room} field={writing.field} />
            <div className={frame.card} data-field="">
                <Formatting writing={writing} source={toMessage(writing.text, room)} isUnfolded />
                <div className={frame.row}>
                    <EditorField
                        writing={writing}
                        room={room}
                        label={label}
                        onSubmit={onSubmit}
                        onKeyDown={onKeyDown}
                    />
                </div>
                <div className={css.buttons}>
                    <AddFiles room={room} />
                    <EmojiButton field={writing.field} />
                </div>
            </div>
            <p id={id} className={fieldCss.error} hidden={!error}>
                {error}
            </p>
            <Uploads room={room} />
        </div>
    );
}
