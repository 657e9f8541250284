import type { RoomId } from "@hubbub/sdk";
import { SendHorizontal, Type } from "lucide-react";
import { type KeyboardEvent, useLayoutEffect, useMemo, useState } from "react";
import { client, useConnection, useValue } from "@/lib/client.ts";
import { setReply, takeReply, useReply } from "@/lib/reply.ts";
import { standIn, takeStandIn } from "@/lib/stand-in.ts";
import { load, save } from "@/lib/storage.ts";
import { createStore } from "@/lib/store.ts";
import { composing } from "@/lib/text/en/composing.ts";
import { learnWords, text } from "@/lib/text/text.ts";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { IconButton } from "@/ui/button.tsx";
import css from "./composer.module.css";
import { editLast } from "./edit-last.ts";
import { EmojiButton } from "./emoji-button.tsx";
import { takeOver } from "./first-field.tsx";
import { goOn } from "./go-on.ts";
import { knownNames } from "./known-names.ts";
import { lengthOf } from "./length.ts";
import { namesIn, toSource, withSources } from "./names.ts";
import { ReplyBar } from "./reply-bar.tsx";
import { sendFinished, sendText } from "./send.ts";
import { Toolbar } from "./toolbar.tsx";
import { useDraft } from "./use-draft.ts";
import { usePlaceholder } from "./use-placeholder.ts";
import { useSlowMode } from "./use-slow-mode.ts";
import { WritingField } from "./writing-field.tsx";

learnWords(composing);

/** From here on it is told how much room is left. */
const TOLD_FROM = 500;

const preview = createStore(load("composer", { preview: false }).preview);

function togglePreview(): void {
    preview.set(!preview.get());
    save("composer", { preview: preview.get() });
}

/** The field with all that belongs to it: formats, preview, suggestions, emoji, and what is left to write. */
export default function OpenComposer({ room }: { room: RoomId }) {
    const writing = useDraft(room);
    const reply = useReply(room);
    const isPreviewed = useValue(preview);
    const [hasTools, showTools] = useState(false);
    const wait = useSlowMode(room);
    const { limits } = useConnection();
    const names = useMemo(() => knownNames(room), [room, writing.text]);
    const named = useMemo(() => namesIn(writing.text, names), [writing.text, names]);
    const source = useMemo(() => withSources(writing.text, named), [writing.text, named]);
    const left = limits.text_chars - (source.length > limits.text_chars - TOLD_FROM ? lengthOf(source) : 0);
    const isEmpty = !source.trim();
    const placeholder = usePlaceholder(room);

    /** `ends` are those of several messages in the text. */
    const send = (ends?: readonly number[]) => {
        const all = writing.current();
        const isTooLong = lengthOf(toSource(all, knownNames(room))) > limits.text_chars;
        if (!all.trim() || isTooLong || wait) return;
        let from = 0;
        for (const end of ends ?? [all.length]) {
            sendText(room, all.slice(from, end), takeReply(room));
            from = end;
        }
        writing.put(all.slice(from));
        writing.field.current?.focus();
    };
    // Before the next key: between the two fields it would be lost.
    useLayoutEffect(() => {
        const ends = takeOver(room, writing);
        if (ends.length) send(ends);
    }, [room, writing.field]);
    const awaited = useValue(standIn);
    useLayoutEffect(() => {
        const taken = takeStandIn(room);
        if (taken) goOn(writing, sendFinished(room, taken.parts()), taken);
    }, [room, awaited]);

    const onKeyDown = (event: KeyboardEvent) => {
        const isPlain = !event.shiftKey && !event.ctrlKey && !event.metaKey && !event.altKey;
        if (event.key === "Escape" && reply) setReply(room, null);
        else if (event.key === "ArrowUp" && isPlain && !writing.current()) void editLast(room);
        else return;
        event.preventDefault();
        event.stopPropagation();
    };
    return (
        <>
            {reply && <ReplyBar room={room} seq={reply} onCancel={() => setReply(room, null)} />}
            <div className={css.card} data-field="" data-tools={hasTools || undefined}>
                <Toolbar
                    field={writing.field}
                    held={writing.held}
                    isPreviewed={isPreviewed}
                    onPreview={togglePreview}
                />
                {isPreviewed && (
                    <div className={css.preview}>
                        {isEmpty ? <p>{text("composer.previewEmpty")}</p> : <Markdown text={source} />}
                    </div>
                )}
                <div className={css.row}>
                    <IconButton
                        className={css.toolsButton}
                        label={text("composer.format")}
                        icon={<Type size={18} />}
                        pressed={hasTools}
                        onPointerDown={(event) => event.preventDefault()}
                        onClick={() => showTools(!hasTools)}
                    />
                    <WritingField
                        writing={writing}
                        room={room}
                        label={placeholder}
                        placeholder={placeholder}
                        named={named}
                        onSubmit={() => send()}
                        onKeyDown={onKeyDown}
                        onType={() => client.people.type(room)}
                    />
                    <EmojiButton field={writing.field} />
                    <IconButton
                        className={css.send}
                        label={text("composer.send")}
                        icon={<SendHorizontal size={18} className="pointing" />}
                        disabled={isEmpty || left < 0 || wait > 0}
                        onPointerDown={(event) => event.preventDefault()}
                        onClick={() => send()}
                    />
                </div>
            </div>
            <p className={css.note} role="status" data-alert={left < 0 || undefined}>
                {wait > 0 ? text("composer.slow", { count: wait }) : left < TOLD_FROM ? leftText(left) : ""}
            </p>
        </>
    );
}

const leftText = (left: number): string =>
    left < 0 ? text("composer.tooLong", { count: -left }) : text("composer.left", { count: left });
