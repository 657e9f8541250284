/**
 * A temporary textarea that holds the focus while a thread's composer or a message editor loads.
 *
 * Without it, letters would act as shortcuts or go to the room's composer, where Enter sends them to the wrong people.
 * As a real textarea, it supports pasting, input methods and on-screen keyboards. It is hidden while empty.
 */

import { createStore } from "./store.ts";
import css from "./temp-field.module.css";

export interface TempField {
    /** Identifies the real field. */
    place: string;
    readonly area: HTMLTextAreaElement;
    /** What had the focus before. */
    readonly opener: HTMLElement | null;
    /** The person has moved on, so the real field must not take the focus. */
    readonly isLeft: boolean;
    /** Called if it closes before the real field has mounted. */
    onDrop?: () => void;
    /** The texts that were ended with Enter, then the unfinished rest. */
    parts(): string[];
}

export const tempField = createStore<TempField | null>(null);

/** Enter sends, except with Shift, within an input method, and on touch screens, which have a button for it. */
export const isSendKey = ({ key, shiftKey, isComposing }: KeyboardEvent): boolean =>
    key === "Enter" && !shiftKey && !isComposing && !matchMedia("(hover: none) and (pointer: coarse)").matches;

/** Marks where Enter was pressed; invisible, and followed by a line break. */
const END = "\u2063";

export function openTempField(place: string, label: string): TempField {
    const before = tempField.get();
    if (before?.place === place) {
        before.area.focus();
        return before;
    }
    const opener = document.activeElement as HTMLElement | null;
    dropTempField();
    const area = document.createElement("textarea");
    const made: TempField = {
        place,
        area,
        opener,
        get isLeft() {
            return document.activeElement !== area && document.activeElement !== document.body;
        },
        parts: () => area.value.split(`${END}\n`).map((part) => part.replaceAll(END, "")),
    };
    area.className = css.tempField ?? "";
    area.placeholder = label;
    area.onkeydown = (event) => {
        if (event.key === "Escape") {
            dropTempField();
            opener?.focus();
        } else if (isSendKey(event)) area.value += `${END}\n`;
        else return;
        event.preventDefault();
    };
    document.body.append(area);
    area.focus({ preventScroll: true });
    tempField.set(made);
    return made;
}

/** Closes the temporary field if it waits for `place`, and hands it over. */
export function takeTempField(place: string | undefined): TempField | null {
    const taken = tempField.get();
    if (!taken || taken.place !== place) return null;
    tempField.set(null);
    taken.area.remove();
    return taken;
}

/** Closes the temporary field when the real one will not appear. */
export const dropTempField = (place = tempField.get()?.place): void => takeTempField(place)?.onDrop?.();
