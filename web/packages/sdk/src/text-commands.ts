/** The slash commands that only rewrite a message's text. The server knows nothing of them. */

export const TEXT_COMMANDS = ["me", "shrug"] as const;

const COMMAND = /^\/(me|shrug)(?:\s+|$)/;
/** Escaped, or Markdown would take the arms for emphasis. */
const SHRUG = "¯\\\\\\_(ツ)\\_/¯";

export const isTextCommand = (text: string): boolean => COMMAND.test(text);

/**
 * The Markdown to send for what was typed: `/me waves` puts its first line in italics, and `/shrug` appends a shrug.
 * Any other text is returned as it is, and so is `/me` alone.
 */
export function applyTextCommand(text: string): string {
    const [command, name] = COMMAND.exec(text) ?? [];
    if (!command) return text;
    const rest = text.slice(command.length).trimEnd();
    // Nothing may follow a closing fence on its line.
    if (name === "shrug") return `${rest}${/(```|~~~)$/.test(rest) ? "\n" : " "}${SHRUG}`.trimStart();
    return rest ? rest.replace(/^(?!```|~~~).*\S/, italic) : text;
}

function italic(line: string): string {
    // Next to another underscore, ours would make bold text.
    const mark = /^_|_$/.test(line) ? "*" : "_";
    return mark + line + mark;
}
