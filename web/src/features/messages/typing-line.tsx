import type { RoomId, UserId } from "@hubbub/sdk";
import { bidiIsolate } from "@/lib/bidi-isolate.ts";
import { client, useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/core.ts";
import { language } from "@/lib/text/language.ts";
import css from "./typing-line.module.css";
import { useNames } from "./use-names.ts";

const NAMED_MAX = 2;

/** Says who is typing. It keeps its height when nobody is, so that nothing moves. */
export function TypingLine({ room }: { room: RoomId }) {
    const typing = useValue(client.state.typing.of(room));
    return <p className={css.line}>{typing.length > 0 && <TypingText typing={typing} />}</p>;
}

function TypingText({ typing }: { typing: readonly UserId[] }) {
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
