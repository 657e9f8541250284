/**
 * Writes into the focused `field` what was typed before it could take it, with `\n` for Enter.
 * Enter without words is dropped: it was meant for whatever opened the field.
 */
export function enterTyped(field: HTMLInputElement | null | undefined, typed: string): void {
    const [words = "", ...after] = typed.split("\n");
    if (!field || !words) return;
    // Unlike setting the value, this tells the field's listeners.
    document.execCommand("insertText", false, words);
    // A switch takes no words, and Enter was not meant for a form without them.
    if (!after.length || !field.value.endsWith(words)) return;
    const enter = new KeyboardEvent("keydown", { key: "Enter", bubbles: true, cancelable: true });
    if (field.form) setTimeout(() => field.form?.requestSubmit());
    // A field that handles Enter itself, as a picker of people does, takes the next words too.
    else if (!field.dispatchEvent(enter)) enterTyped(field, after.join("\n"));
}
