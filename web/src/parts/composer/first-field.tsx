import type { RoomId } from "@hubbub/sdk";
import { useLayoutEffect, useRef } from "react";
import { client } from "@/lib/client.ts";
import { isSendKey } from "@/lib/stand-in.ts";
import css from "./composer.module.css";
import { usePlaceholder } from "./use-placeholder.ts";
import type { Writing } from "./use-writing.ts";

/** Where the caret was in a field that has just given way to the whole one. */
let left: { room: RoomId; from: number; to: number } | null = null;
/** Where somebody has pressed Enter already, and how much stood there each time. */
let sent: { room: RoomId; ends: readonly number[] } | null = null;

/** What of that still holds in `text`, which may have been put in place of all. */
const endsIn = (room: RoomId, text: string): readonly number[] =>
    sent?.room === room ? sent.ends.filter((end) => text[end - 1] === "\n") : [];

/** A plain field for the moment until the rest is loaded. What is written there is kept as a draft. */
export function FirstField({ room }: { room: RoomId }) {
    const field = useRef<HTMLTextAreaElement>(null);
    const placeholder = usePlaceholder(room);
    useLayoutEffect(() => {
        const { current } = field;
        if (isAwaited()) current?.focus({ preventScroll: true });
        return () => {
            if (!current || document.activeElement !== current) return;
            left = { room, from: current.selectionStart, to: current.selectionEnd };
        };
    }, [room]);
    return (
        <div className={`${css.card} ${css.first}`}>
            <textarea
                ref={field}
                rows={1}
                defaultValue={client.drafts.of(room).get()}
                aria-label={placeholder}
                placeholder={placeholder}
                onInput={(event) => {
                    const { value } = event.currentTarget;
                    sent = { room, ends: endsIn(room, value) };
                    client.drafts.set(room, value);
                    client.people.type(room);
                }}
                onKeyDown={(event) => {
                    if (!isSendKey(event.nativeEvent)) return;
                    event.preventDefault();
                    const { currentTarget: area } = event;
                    area.value += "\n";
                    client.drafts.set(room, area.value);
                    sent = { room, ends: [...endsIn(room, area.value), area.value.length] };
                }}
            />
        </div>
    );
}

const isNobodys = (): boolean => !document.activeElement || document.activeElement === document.body;

/** A room that was just chosen gets the caret, unless it was chosen among the results of a search. */
const isAwaited = (): boolean =>
    (isNobodys() || document.activeElement?.matches("a[href^='/rooms/']:not([data-hit])") === true) &&
    matchMedia("(hover: hover)").matches;

/**
 * Gives the focus to the field of a room that was opened, unless something else has it. Tells where the messages in its
 * text end that were to be sent before the field could do that.
 */
export function takeOver(room: RoomId, { field, text }: Writing): readonly number[] {
    const [caret, ends] = [left?.room === room ? left : null, endsIn(room, text)];
    // A room and a thread may both be waiting.
    if (caret) left = null;
    if (sent?.room === room) sent = null;
    if (isAwaited() || (caret && isNobodys()))
        field.current?.select(caret?.from ?? text.length, caret?.to ?? text.length);
    // For a moment there was no field, and WebKit has moved what stands above into its place.
    dispatchEvent(new Event("resize"));
    return ends;
}
