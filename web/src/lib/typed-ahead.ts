/**
 * What somebody types after a key has opened a field that is still on its way. It would go into the field that has the
 * focus, and Enter would send it there.
 */

/** After this time the field is given up, and keys do again what they do. */
const AWAITED_MS_MAX = 10_000;

let typed = "";
let isKeeping = false;
let end = () => {};

/** Keeps what is typed from now on, until a field takes it or somebody clicks elsewhere. */
export function typeAhead(): void {
    // What opens the field may be loaded late itself, and call again.
    if (!isKeeping) typed = "";
    end();
    isKeeping = true;
    const keep = (event: KeyboardEvent) => {
        const { key, ctrlKey, metaKey, altKey } = event;
        const isChord = (ctrlKey || metaKey || altKey) && !event.getModifierState("AltGraph");
        if (key === "Escape") end();
        if (key === "Escape" || isChord || event.isComposing) return;
        if (key.length === 1) typed += key;
        else if (key === "Enter") typed += event.repeat ? "" : "\n";
        else if (key === "Backspace") typed = typed.slice(0, -1);
        else return;
        event.preventDefault();
        event.stopImmediatePropagation();
    };
    const listening = new AbortController();
    const timer = setTimeout(() => end(), AWAITED_MS_MAX);
    end = () => {
        isKeeping = false;
        clearTimeout(timer);
        listening.abort();
    };
    addEventListener("keydown", keep, { capture: true, signal: listening.signal });
    const paste = (event: ClipboardEvent) => {
        typed += event.clipboardData?.getData("text").replace(/\s+/g, " ") ?? "";
        event.preventDefault();
        event.stopImmediatePropagation();
    };
    addEventListener("paste", paste, { capture: true, signal: listening.signal });
    addEventListener("pointerdown", end, { signal: listening.signal });
}

/** For the field that was awaited: what was typed until now, with `\n` for Enter. */
export function takeTyped(): string {
    end();
    const all = typed;
    typed = "";
    return all;
}
