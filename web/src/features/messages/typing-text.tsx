import type { UserId } from "@hubbub/sdk";
import { bidiIsolate } from "@/lib/bidi-isolate.ts";
import { language } from "@/lib/text/language.ts";
import { text } from "@/lib/text/text.ts";
import css from "./typing-line.module.css";
import { useNames } from "./use-names.ts";

const NAMED_MAX = 2;

export function TypingText({ typing }: { typing: readonly UserId[] }) {
    const names = useNames(typing);
    const isNamed = names.length > 0 && typing.length <= NAMED_MAX;
    const list = isNamed && new Intl.ListFormat(language(), { type: "conjunction" });
    return (
        <>
            <span className={css.dots} aria-hidden="true">
                <i />
                <i />
                <i />
            </span>
            <span className={css.words}>
                {list
                    ? text("messages.typing", { who: list.format(names.map(bidiIsolate)), count: names.length })
                    : text("messages.typingMany")}
            </span>
        </>
    );
}
