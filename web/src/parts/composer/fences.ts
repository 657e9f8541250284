const FENCE = /^\s*(`{3,}|~{3,})([^`]*)$/;

/** Whether any line of `text` opens a block of code, also within a quote or a list. */
export const hasFence = (text: string): boolean => /^[ \t>]*(?:[-*+] |\d+[.)] )?(?:`{3,}[^`\n]*|~{3,}.*)$/m.test(text);

/** Whether `caret` is in a block of code, where Enter begins a line and sends nothing. */
export function isInFence(text: string, caret: number): boolean {
    let open: string | null = null;
    // The line of the caret has not ended yet: a fence there can still be closed.
    for (const line of text.slice(0, caret).split("\n").slice(0, -1)) {
        const [, marks = "", info = ""] = FENCE.exec(line) ?? [];
        if (!marks) continue;
        if (open === null) open = marks;
        else if (marks.startsWith(open) && !info.trim()) open = null;
    }
    const line = text.slice(text.lastIndexOf("\n", caret - 1) + 1, caret);
    return open === null ? FENCE.test(line) : !line.trim().startsWith(open);
}
