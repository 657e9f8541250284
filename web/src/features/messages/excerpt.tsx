import type { Message } from "@hubbub/sdk";
import { useUser } from "@/lib/client.ts";
import { momentOf, shortDateOf, timeOf } from "@/lib/format.ts";
import { FileNames } from "@/parts/files/file-names.tsx";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { Name } from "@/parts/person/person-name.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import css from "./dialogs.module.css";
import { timeOfEntry } from "./entries.ts";

/** A message outside its list: in a dialog, or among the pins. */
export function Excerpt({ message, isWhole = false }: { message: Message; isWhole?: boolean }) {
    const { by, text } = message;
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
                    <Markdown text={text} />
                    <FileNames files={message.files} />
                </div>
            </div>
        </div>
    );
}
