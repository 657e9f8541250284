import type { RoomId } from "@hubbub/sdk";
import { useCallback, useEffect, useRef, useState } from "react";
import { usePreferences } from "@/lib/preferences.ts";
import { text as say } from "@/lib/text/text.ts";
import { toast } from "@/ui/toasts.tsx";
import type { Writing } from "./use-writing.ts";

interface Rich {
    Field: typeof import("./rich/rich-field.tsx").default;
    canOpen: (text: string, room: RoomId) => boolean;
}

const COMPOSING_MS = 50;

let loaded: Rich | null = null;
/** A failed load is reported once, and retried with each message. */
let isMissing = false;

async function load(): Promise<Rich> {
    const [{ default: Field }, { canOpen }] = await Promise.all([
        import("./rich/rich-field.tsx"),
        import("./rich/documents.ts"),
    ]);
    loaded = { Field, canOpen };
    return loaded;
}

/**
 * Returns the rich text field once it can take over, and a function that falls back to Markdown until the current text
 * is sent.
 */
export function useRich(writing: Writing, room: RoomId): [Rich["Field"] | null, () => void] {
    const isWanted = usePreferences().writing === "rich";
    const [rich, setRich] = useState(() => (isWanted && loaded?.canOpen(writing.text, room) ? loaded : null));
    const latest = useRef(writing);
    latest.current = writing;
    const isEmpty = !writing.text;

    useEffect(() => {
        if (!isWanted) return setRich(null);
        if (rich) return;
        let timer = 0;
        let isOver = false;
        const takeOver = (found: Rich) => {
            const { text, field } = latest.current;
            if (isOver) return;
            if (field.current?.isComposing()) timer = window.setTimeout(takeOver, COMPOSING_MS, found);
            else if (found.canOpen(text, room)) setRich(found);
            else toast(say("composer.staysMarkdown"));
        };
        load().then(takeOver, () => {
            if (!isMissing) toast(say("composer.noRich"));
            isMissing = true;
        });
        return () => {
            isOver = true;
            clearTimeout(timer);
        };
    }, [isWanted, isEmpty, rich, room]);

    const leave = useCallback(() => setRich(null), []);
    return [rich?.Field ?? null, leave];
}
