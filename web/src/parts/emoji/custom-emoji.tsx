import type { ReactNode } from "react";
import { useCustomEmoji } from "./custom.ts";
import css from "./custom-emoji.module.css";

export function EmojiPicture({ name, image }: { name: string; image: string }) {
    return <img className={css.emoji} src={`/v1/files/${image}/small`} alt={`:${name}:`} title={`:${name}:`} />;
}

/** The picture of the community's emoji with this name, or else `children`. */
export default function CustomEmoji({ name, children }: { name: string; children: ReactNode }) {
    const image = useCustomEmoji().find((emoji) => emoji.name === name)?.image;
    return image ? <EmojiPicture name={name} image={image} /> : children;
}
