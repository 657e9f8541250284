/** Copies text to the clipboard. Falls back to `execCommand` without HTTPS. */
export async function copy(words: string): Promise<void> {
    if (navigator.clipboard) return navigator.clipboard.writeText(words);
    const field = document.createElement("textarea");
    field.value = words;
    // Inside an open dialog, because nothing else can take the focus then.
    (document.querySelector("dialog:modal") ?? document.body).append(field);
    field.select();
    const copied = document.execCommand("copy");
    field.remove();
    if (!copied) throw new Error("the browser does not let pages copy");
}
