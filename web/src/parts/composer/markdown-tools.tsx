import { useLayoutEffect, useRef } from "react";
import { useConnection } from "@/lib/client.ts";
import { usePreferences } from "@/lib/preferences.ts";
import { text } from "@/lib/text/text.ts";
import { toast } from "@/ui/toasts.tsx";
import { isUrl, linkedTo } from "./edits.ts";
import { fieldKeys } from "./field-keys.ts";
import type { FieldProps } from "./field-props.ts";
import { HighlightOverlay } from "./highlight-overlay.tsx";
import { FIELD_LENGTH_FACTOR, placeOfChar } from "./length.ts";
import type { Named } from "./names.ts";
import { selectionIn, textareaField } from "./textarea-field.ts";
import { useSuggestions } from "./use-suggestions.tsx";
import type { Field } from "./use-writing.ts";

type Area = FieldProps["area"];
type Listeners = { [Name in keyof HTMLElementEventMap]?: (event: HTMLElementEventMap[Name]) => void };

/** Adds highlighting, suggestions and shortcuts to an existing textarea, without touching its text or selection. */
export function MarkdownTools({ writing, room, area, named, ...keys }: FieldProps & { named: readonly Named[] }) {
    const { limits } = useConnection();
    const isPlain = usePreferences().writing === "plain";
    const suggestions = useSuggestions(writing, room);
    const { field, handover, typed } = writing;

    useLayoutEffect(() => {
        const element = area.current;
        if (!element) return;
        field.current = textareaField(element, typed);
        if (handover.current) field.current.select(handover.current.from, handover.current.to);
        return () => {
            handover.current = selectionIn(element);
        };
    }, [area, field, handover, typed]);
    useAttributes(area, { ...suggestions.attributes, maxlength: String(limits.text_chars * FIELD_LENGTH_FACTOR) });
    useListeners(area, {
        input: () => {
            typed(area.current?.value ?? "");
            suggestions.look();
        },
        keydown: fieldKeys(writing, suggestions, keys),
        keyup: suggestions.look,
        click: suggestions.look,
        blur: suggestions.close,
        paste: (event) => paste(event, field.current),
    });
    return (
        <>
            <HighlightOverlay
                text={writing.text}
                named={named}
                end={placeOfChar(writing.text, limits.text_chars)}
                isPlain={isPlain}
            />
            {suggestions.list}
        </>
    );
}

function useAttributes(area: Area, attributes: Record<string, string | undefined>): void {
    useLayoutEffect(() => {
        for (const [name, value] of Object.entries(attributes)) {
            if (value === undefined) area.current?.removeAttribute(name);
            else area.current?.setAttribute(name, value);
        }
    }, [area, JSON.stringify(attributes)]);
}

/** Listens in the capture phase, ahead of the textarea's own handlers. The set of event names must not change. */
function useListeners(area: Area, listeners: Listeners): void {
    const latest = useRef(listeners);
    latest.current = listeners;
    useLayoutEffect(() => {
        const listening = new AbortController();
        const options = { capture: true, signal: listening.signal };
        for (const name of Object.keys(latest.current) as (keyof Listeners)[]) {
            area.current?.addEventListener(name, (event) => latest.current[name]?.(event as never), options);
        }
        return () => listening.abort();
    }, [area]);
}

/** Turns a URL pasted over a selection into a link, and truncates text that exceeds the field's limit. */
function paste(event: ClipboardEvent, field: Field | null): void {
    const words = event.clipboardData?.getData("text/plain") ?? "";
    const { value, selectionStart, selectionEnd, maxLength } = event.currentTarget as HTMLTextAreaElement;
    const selected = value.slice(selectionStart, selectionEnd);
    if (selected && isUrl(words) && !isUrl(selected)) {
        event.preventDefault();
        field?.insert(linkedTo(words.trim())({ text: selected, from: 0, to: selected.length }).text);
        return;
    }
    const space = Math.max(0, maxLength - value.length + selected.length);
    if (words.length <= space) return;
    // The browser needs seconds to lay out and truncate megabytes of text.
    event.preventDefault();
    field?.insert(words.slice(0, space).replace(/[\ud800-\udbff]$/, ""));
    toast(text("composer.cut"));
}
