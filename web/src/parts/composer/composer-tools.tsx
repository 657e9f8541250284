/** Everything around the composer's textarea: formats, preview, suggestions, emoji, the reply bar and rich text. */

import { type Attachment, applyTextCommand, type RoomId } from "@hubbub/sdk";
import { SendHorizontal, Type } from "lucide-react";
import { type ReactNode, useEffect, useLayoutEffect, useMemo, useState } from "react";
import { createPortal } from "react-dom";
import { client, useConnection, useValue } from "@/lib/client.ts";
import { replies, setReply, takeReply } from "@/lib/reply.ts";
import { takeTempField, tempField } from "@/lib/temp-field.ts";
import { text } from "@/lib/text/text.ts";
import { AddFiles, Uploads } from "@/parts/files/add-files.tsx";
import { draftFiles, sendVoice, sendWithFiles, uploads } from "@/parts/files/uploads.ts";
import { RecordButton, UnsentVoice } from "@/parts/voice/record-button.tsx";
import type { Recording } from "@/parts/voice/recorder.ts";
import { IconButton } from "@/ui/button.tsx";
import { CommandAnswer } from "./command-answer.tsx";
import { runOrSend } from "./commands.ts";
import frame from "./composer.module.css";
import { DraftConflict } from "./draft-conflict.tsx";
import { editLast } from "./edit-last.ts";
import { EmojiButton } from "./emoji-button.tsx";
import type { FieldProps } from "./field-props.ts";
import { Formatting } from "./formatting.tsx";
import { knownNames } from "./known-names.ts";
import { lengthOf } from "./length.ts";
import { toMessage } from "./look-up.ts";
import { MarkdownTools } from "./markdown-tools.tsx";
import { namesIn, withSources } from "./names.ts";
import { ReplyBar } from "./reply-bar.tsx";
import { resumeTyping } from "./resume-typing.ts";
import { sendFinished, sendText } from "./send.ts";
import { AlsoToRoom, MoreMenu } from "./send-options.tsx";
import css from "./tools.module.css";
import { useMessageDraft } from "./use-message-draft.ts";
import { useRich } from "./use-rich.ts";
import { useSlowMode } from "./use-slow-mode.ts";
import type { Writing } from "./use-writing.ts";

/** The counter appears when fewer characters than this are left. */
const COUNTER_FROM = 500;

export interface ComposerToolsProps extends Pick<FieldProps, "room" | "area"> {
    label: string;
    /** The box around the textarea, with empty slots above, before and after it. */
    card: HTMLElement;
    /** The slot on top of the textarea; null while rich text is shown. */
    overlay: HTMLElement | null;
    /** The textarea must be removed while rich text is shown. */
    onRichChange: (isRich: boolean) => void;
}

const SLOTS = `:scope > .${frame.above}, :scope > .${frame.row} > .${frame.slot}`;

const fill = (slot: Element | null | undefined, children: ReactNode) => slot && createPortal(children, slot);

export default function ComposerTools({ room, label, area, card, overlay, onRichChange }: ComposerToolsProps) {
    const [above, before, after] = useMemo(() => [...card.querySelectorAll(SLOTS)], [card]);
    const writing = useMessageDraft(room);
    const reply = useValue(replies)[room];
    const wait = useSlowMode(room);
    const [isUnfolded, setUnfolded] = useState(false);
    const [alsoToRoom, setAlsoToRoom] = useState(false);
    const { limits } = useConnection();
    const hasFiles = draftFiles(room, useValue(uploads)).length > 0;
    const named = useMemo(() => namesIn(writing.text, knownNames(room)), [room, writing.text]);
    const source = useMemo(() => applyTextCommand(withSources(writing.text, named)), [writing.text, named]);
    const left = limits.text_chars - (source.length > limits.text_chars - COUNTER_FROM ? lengthOf(source) : 0);
    const [RichField, leaveRich] = useRich(writing, room);
    useLayoutEffect(() => onRichChange(RichField !== null), [RichField, onRichChange]);
    useTempField(room, writing);
    const [voiceProblem, onVoiceClose] = useVoiceEnd(writing);

    const send = () => {
        const written = writing.current();
        const withFiles = draftFiles(room).length > 0;
        if ((!written.trim() && !withFiles) || lengthOf(toMessage(written, room)) > limits.text_chars || wait) return;
        // `/me` needs text, so Enter completes it instead of sending.
        if (written.trim() === "/me") return writing.field.current?.insert(written === "/me" ? " " : "");
        writing.put("");
        const replyTo = takeReply(room);
        const sendNow = (files?: readonly Attachment[]) =>
            sendText(room, written, replyTo, alsoToRoom || undefined, files);
        if (withFiles) sendWithFiles({ room, text: written, send: sendNow });
        else runOrSend(room, written, sendNow);
        setAlsoToRoom(false);
        writing.field.current?.focus();
    };
    const sendRecording = (recording: Recording) => {
        const replyTo = takeReply(room);
        sendVoice(room, recording, (files) => sendText(room, "", replyTo, alsoToRoom || undefined, files));
        setAlsoToRoom(false);
    };
    const onKeyDown = (event: KeyboardEvent) => {
        const isPlain = !event.shiftKey && !event.ctrlKey && !event.metaKey && !event.altKey;
        if (event.key === "Escape" && reply) setReply(room, null);
        else if (event.key === "ArrowUp" && isPlain && !writing.current()) void editLast(room);
        else return;
        event.preventDefault();
        event.stopPropagation();
    };
    const field = { writing, room, area, onSubmit: send, onKeyDown };
    const onType = () => client.people.type(room);
    return (
        <>
            <AlsoToRoom thread={room} checked={alsoToRoom} onChange={setAlsoToRoom} />
            <CommandAnswer room={room} />
            <DraftConflict room={room} field={writing.field} />
            <Uploads room={room} />
            {reply && <ReplyBar room={room} seq={reply} onCancel={() => setReply(room, null)} />}
            {fill(
                above,
                <>
                    <Formatting writing={writing} source={source} isUnfolded={isUnfolded} />
                    <UnsentVoice room={room} maySend={!wait} onSend={sendRecording} onClose={onVoiceClose} />
                </>,
            )}
            {fill(
                before,
                <>
                    <UnfoldButton isUnfolded={isUnfolded} onClick={() => setUnfolded(!isUnfolded)} />
                    {RichField && (
                        <RichField {...field} label={label} placeholder={label} onType={onType} onLeave={leaveRich} />
                    )}
                </>,
            )}
            {!RichField && fill(overlay, <MarkdownTools {...field} named={named} />)}
            {fill(
                after,
                <>
                    <AddFiles room={room} />
                    <MoreMenu room={room} written={writing.current} />
                    <EmojiButton field={writing.field} />
                    <RecordButton room={room} />
                    <SendButton disabled={(!source.trim() && !hasFiles) || left < 0 || wait > 0} onClick={send} />
                </>,
            )}
            {voiceProblem && (
                <p className={css.note} role="alert" data-alert="">
                    {voiceProblem}
                </p>
            )}
            <p className={css.note} role="status" data-alert={left < 0 || undefined}>
                {noteText(wait, left)}
            </p>
        </>
    );
}

/** Refocuses the field when the recorder closes, and keeps the recorder's error until the user types. */
function useVoiceEnd(writing: Writing) {
    const [end, setEnd] = useState<{ problem: string | undefined } | null>(null);
    useEffect(() => {
        // On a touch screen that would open the keyboard.
        if (end && matchMedia("(hover: hover)").matches) writing.field.current?.focus();
    }, [end]);
    useEffect(() => setEnd(null), [writing.text]);
    return [end?.problem, (problem?: string) => setEnd({ problem })] as const;
}

/** Takes over text typed for a thread before its pane opened. A layout effect, so that no key falls in between. */
function useTempField(room: RoomId, writing: Writing): void {
    const awaited = useValue(tempField);
    useLayoutEffect(() => {
        const taken = takeTempField(room);
        if (taken) resumeTyping(writing, sendFinished(room, taken.parts()), taken);
    }, [room, awaited]);
}

/** Shows the toolbar in a narrow composer. */
function UnfoldButton({ isUnfolded, onClick }: { isUnfolded: boolean; onClick: () => void }) {
    return (
        <IconButton
            className={css.unfold}
            label={text("composer.format")}
            icon={<Type size={18} />}
            pressed={isUnfolded}
            onPointerDown={(event) => event.preventDefault()}
            onClick={onClick}
        />
    );
}

function SendButton(props: { disabled: boolean; onClick: () => void }) {
    return (
        <IconButton
            {...props}
            className={css.send}
            label={text("composer.send")}
            icon={<SendHorizontal size={18} className="pointing" />}
            onPointerDown={(event) => event.preventDefault()}
        />
    );
}

function noteText(wait: number, left: number): string {
    if (wait > 0) return text("composer.slow", { count: wait });
    if (left < 0) return text("composer.tooLong", { count: -left });
    return left < COUNTER_FROM ? text("composer.left", { count: left }) : "";
}
