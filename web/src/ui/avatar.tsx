import type { Status } from "@hubbub/sdk";
import { client, useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/core.ts";
import css from "./avatar.module.css";

interface AvatarProps {
    /** Determines the colour, which therefore survives a rename. */
    id: string;
    name: string;
    size?: 16 | 24 | 32 | 36 | 48 | 80;
    status?: Status | undefined;
    /** The file id of its picture, where the client does not know that person or community. */
    image?: string | null | undefined;
}

/** A picture, or initials on a colour derived from the id. The status is shown by shape as well as colour. */
export function Avatar({ id, name, size = 36, status, image }: AvatarProps) {
    const picture =
        useValue(client.state.users.of(id))?.avatar ?? client.state.communities.get().get(id)?.avatar ?? image;
    return (
        <span className={css.avatar} style={{ "--size": `${size}px`, "--hue": hueOf(id) } as object}>
            <span aria-hidden="true">{size > 16 ? initialsOf(name) : [...initialsOf(name)][0]}</span>
            <AvatarPicture file={picture} />
            {status && (
                <span className={`${css.status} ${css[status]}`}>
                    <span className="visually-hidden">{text(`status.${status}`)}</span>
                </span>
            )}
        </span>
    );
}

/** Covers the initials of the box that it is in. */
export const AvatarPicture = ({ file }: { file: string | null | undefined }) =>
    file ? <img className={css.picture} src={`/v1/files/${file}/small`} alt="" /> : null;

/** The first letters of the first two words, whatever their script. */
export function initialsOf(name: string): string {
    if (!name) return "";
    const words = name.match(/[\p{L}\p{N}\p{Extended_Pictographic}][\p{L}\p{M}\p{N}]*/gu) ?? [];
    const first = (word = "") => [...word][0] ?? "";
    const letters =
        words.length > 1 ? first(words[0]) + first(words[1]) : [...(words[0] ?? name.trim())].slice(0, 2).join("");
    return letters.toLocaleUpperCase();
}

/** Consecutive ids get very different hues. */
export function hueOf(id: string): number {
    let hash = 0x811c9dc5;
    for (let at = 0; at < id.length; at++) hash = Math.imul(hash ^ id.charCodeAt(at), 0x01000193);
    hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
    return ((hash ^ (hash >>> 13)) >>> 0) % 360;
}
