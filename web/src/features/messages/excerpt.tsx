import type { Message } from "@hubbub/sdk";
import { useUser } from "@/lib/client.ts";
import { momentOf, shortDateOf, timeOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { FileNames } from "@/parts/files/file-names.tsx";
import { wordsOf } from "@/parts/files/kind.ts";
import { excerptOf } from "@/parts/markdown/excerpt.ts";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { Name, PersonName } from "@/parts/person/person-name.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import css from "./dialogs.module.css";
import { timeOfEntry } from "./entries.ts";

/** A message outside its list: in a dialog, or among the pins. */
export function Excerpt({ message, isWhole = false }: { message: Message; isWhole?: boolean }) {
    const { by } = message;
    const ts = timeOfEntry(message);
    const name = useUser(by)?.display;
    return (
        <div className={css.excerpt} data-whole={isWhole || undefined}>
            <Avatar id={by} name={name ?? ""} size={32} />
            <div>
                <p className={css.head}>
                    <b>
                        <Name name={name} />
                    </b>
                    <time dateTime={ts} title={momentOf(ts)}>
                        {shortDateOf(ts)}, {timeOf(ts)}
                    </time>
                </p>
                <div className={css.words}>
                    <Markdown text={message.text} />
                    <FileNames files={message.files} />
                </div>
            </div>
        </div>
    );
}

const LISTED_MAX = 3;

/** The first few of several messages, a line each. The rest are counted. */
export function Excerpts({ messages }: { messages: readonly Message[] }) {
    const rest = messages.length - LISTED_MAX;
    return (
        <ul className={css.excerpts}>
            {messages.slice(0, LISTED_MAX).map((message) => (
                <li key={message.seq}>
                    <b>
                        <PersonName id={message.by} />
                    </b>{" "}
                    <bdi>{excerptOf(wordsOf(message))}</bdi>
                </li>
            ))}
            {rest > 0 && <li>{text("selection.more", { count: rest })}</li>}
        </ul>
    );
}
