import { type ClipboardEvent, useLayoutEffect, useRef } from "react";
import { useConnection } from "@/lib/client.ts";
import { usePreferences } from "@/lib/preferences.ts";
import { text as say } from "@/lib/text/text.ts";
import { toast } from "@/ui/toasts.tsx";
import { isAddress, linkedTo } from "./edits.ts";
import { hasFence } from "./fences.ts";
import { fieldKeys } from "./field-keys.ts";
import { placeOfChar } from "./length.ts";
import { Painted } from "./painted.tsx";
import { textareaField } from "./textarea-field.ts";
import { useSuggestions } from "./use-suggestions.tsx";
import css from "./writing-field.module.css";
import type { WritingFieldProps } from "./writing-field.tsx";

/** Texts can be longer than a message while somebody shortens them, but not without end. */
export const ROOM_TO_CUT = 3;

/** Where Markdown is written, formatted as it is typed. It grows with its text, up to a third of the window. */
export function MarkdownField({ writing, room, label, placeholder, named, onType, ...keys }: WritingFieldProps) {
    const { limits } = useConnection();
    const isPlain = usePreferences().writing === "plain";
    const area = useRef<HTMLTextAreaElement>(null);
    const suggestions = useSuggestions(writing, room);
    const lengthMax = limits.text_chars * ROOM_TO_CUT;
    const { field, left, typed } = writing;

    useLayoutEffect(() => {
        const element = area.current;
        if (!element) return;
        field.current = textareaField(element, typed);
        if (left.current) field.current.select(left.current.from, left.current.to);
        return () => {
            const { selectionStart: from, selectionEnd: to } = element;
            left.current = document.activeElement === element ? { from, to } : null;
        };
    }, [field, left, typed]);

    const paste = (event: ClipboardEvent<HTMLTextAreaElement>) => {
        const words = event.clipboardData.getData("text/plain");
        const { value, selectionStart, selectionEnd } = event.currentTarget;
        const selected = value.slice(selectionStart, selectionEnd);
        if (selected && isAddress(words) && !isAddress(selected)) {
            event.preventDefault();
            field.current?.insert(linkedTo(words.trim())({ text: selected, from: 0, to: selected.length }).text);
            return;
        }
        const room = lengthMax - value.length + selected.length;
        if (words.length <= room) return;
        // Megabytes take the browser seconds to lay out, and to cut.
        event.preventDefault();
        field.current?.insert(words.slice(0, room).replace(/[\ud800-\udbff]$/, ""));
        toast(say("composer.cut"));
    };
    return (
        <div className={css.scroller}>
            <div
                className={css.field}
                data-plain={isPlain || undefined}
                data-code={hasFence(writing.text) || undefined}
            >
                <textarea
                    ref={area}
                    rows={1}
                    defaultValue={writing.text}
                    maxLength={lengthMax}
                    aria-label={label}
                    placeholder={placeholder}
                    {...suggestions.attributes}
                    onInput={(event) => {
                        typed(event.currentTarget.value);
                        onType?.();
                        suggestions.look();
                    }}
                    onKeyDown={fieldKeys(writing, suggestions, keys)}
                    onKeyUp={suggestions.look}
                    onClick={suggestions.look}
                    onBlur={suggestions.close}
                    onPaste={paste}
                />
                <Painted
                    text={writing.text}
                    named={named}
                    end={placeOfChar(writing.text, limits.text_chars)}
                    isPlain={isPlain}
                />
            </div>
            {suggestions.list}
        </div>
    );
}
