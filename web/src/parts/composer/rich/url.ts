import { readInline } from "@/parts/markdown/inline.ts";
import { isUrl } from "../edits.ts";

/** The characters that need no encoding in a message's URL. */
const PLAIN = /[\p{L}\p{N}%/:?#&=+$,;.!~*'_-]/u;

/** Encodes a URL for use in a message. Null if it is unsafe to link to. */
export function urlOf(href: string): string | null {
    if (!isUrl(href)) return null;
    const [link] = readInline(`[a](${href})`);
    if (typeof link === "object" && link.type === "link" && link.href === href) return href;
    return [...href].map((char) => (PLAIN.test(char) ? char : escaped(char))).join("");
}

const escaped = (char: string): string =>
    char.length === 1 && char < "\x80"
        ? `%${char.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`
        : encodeURIComponent(char.replace(/[\ud800-\udfff]/, (half) => (char.length === 2 ? half : "")));
