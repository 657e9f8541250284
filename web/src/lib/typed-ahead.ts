/**
 * Buffers keys between a shortcut that opens a field (switcher, search, dialog) and the moment that field exists.
 * Otherwise they would reach the focused field, usually the composer, where Enter sends them.
 */

/** After this time keys act normally again, even if the field never appeared. */
const BUFFER_MS_MAX = 10_000;

let typed = "";
let until = 0;

const isBuffering = (): boolean => performance.now() < until;

function stop(): void {
    until = 0;
}

function swallow(event: Event, next: string): void {
    typed = next;
    event.preventDefault();
    event.stopImmediatePropagation();
}

function onKeyDown(event: KeyboardEvent): void {
    const { key, ctrlKey, metaKey, altKey } = event;
    if (key === "Escape") stop();
    if (!isBuffering() || event.isComposing) return;
    if ((ctrlKey || metaKey || altKey) && !event.getModifierState("AltGraph")) return;
    if (key.length === 1) swallow(event, typed + key);
    else if (key === "Enter") swallow(event, event.repeat ? typed : `${typed}\n`);
    else if (key === "Backspace") swallow(event, typed.slice(0, -1));
}

function onPaste(event: ClipboardEvent): void {
    if (isBuffering()) swallow(event, typed + (event.clipboardData?.getData("text").replace(/\s+/g, " ") ?? ""));
}

addEventListener("keydown", onKeyDown, true);
addEventListener("paste", onPaste, true);
addEventListener("pointerdown", stop);

/** Buffers keys until `takeTyped`, Escape or a click. Calling it again keeps the buffer and extends the wait. */
export function typeAhead(): void {
    if (!isBuffering()) typed = "";
    until = performance.now() + BUFFER_MS_MAX;
}

/** Stops buffering and returns the text, with `\n` for Enter. */
export function takeTyped(): string {
    stop();
    const all = typed;
    typed = "";
    return all;
}
