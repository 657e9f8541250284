import { useEffect } from "react";
import { useValue } from "@/lib/client.ts";
import { soon } from "@/lib/soon.ts";
import { emojiNames, loadEmojiNames } from "@/parts/emoji/names.ts";
import { Boundary } from "@/ui/boundary.tsx";
import css from "./markdown.module.css";

const CustomEmoji = soon(() => import("@/parts/emoji/custom-emoji.tsx"));

/** `:wave:` as 👋 once the list of names has loaded, or as the community's own picture. An unknown name is shown as words. */
export function EmojiName({ name }: { name: string }) {
    const names = useValue(emojiNames);
    useEffect(loadEmojiNames, []);
    const words = <span className={css.unknown}>{`:${name}:`}</span>;
    return (
        names?.get(name.toLowerCase()) ?? (
            <Boundary instead={words}>
                <CustomEmoji name={name}>{words}</CustomEmoji>
            </Boundary>
        )
    );
}
