import { useEffect } from "react";
import { useValue } from "@/lib/client.ts";
import { emojiNames, loadEmojiNames } from "@/parts/emoji/names.ts";
import css from "./markdown.module.css";

/** `:wave:` as 👋, once the list of names has loaded. An unknown name is shown as words. */
export function EmojiName({ name }: { name: string }) {
    const names = useValue(emojiNames);
    useEffect(loadEmojiNames, []);
    return names?.get(name.toLowerCase()) ?? <span className={css.unknown}>{`:${name}:`}</span>;
}
