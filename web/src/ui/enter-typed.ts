/**
 * Replays buffered typing into the focused `field`, with `\n` for Enter. Enter without text is dropped, since it was
 * meant for the control that opened the field.
 */
export function enterTyped(field: HTMLInputElement | null | undefined, typed: string): void {
    const [words = "", ...after] = typed.split("\n");
    if (!field || !words) return;
    // Unlike setting the value, this fires input events.
    document.execCommand("insertText", false, words);
    // Do not submit if the field did not accept the text, as with a switch.
    if (!after.length || !field.value.endsWith(words)) return;
    const enter = new KeyboardEvent("keydown", { key: "Enter", bubbles: true, cancelable: true });
    if (field.form) setTimeout(() => field.form?.requestSubmit());
    // A field that handles Enter itself, as a picker of people does, takes the next words too.
    else if (!field.dispatchEvent(enter)) enterTyped(field, after.join("\n"));
}
