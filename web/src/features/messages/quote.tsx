import type { Message, RoomId, Seq } from "@hubbub/sdk";
import { blockedPeople } from "@/lib/blocked.ts";
import { useUser, useValue } from "@/lib/client.ts";
import { jumpTo } from "@/lib/jump.ts";
import { text } from "@/lib/text/core.ts";
import { wordsOf } from "@/parts/files/kind.ts";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { Name } from "@/parts/person/person-name.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import css from "./quote.module.css";
import { useMessage } from "./use-message.ts";

/** The start of the message being replied to, as a link to it. */
export function Quote({ room, seq }: { room: RoomId; seq: Seq }) {
    const message = useMessage(room, seq);
    if (message?.moved_to) return <Quote {...message.moved_to} />;
    if (!message || message.deleted) {
        return <p className={css.quote}>{message === undefined ? <Name name="" /> : text("messages.quoteGone")}</p>;
    }
    return <Quoted message={message} />;
}

function Quoted({ message }: { message: Message }) {
    const name = useUser(message.by)?.display;
    const isBlocked = useValue(blockedPeople).includes(message.by);
    return (
        <button type="button" className={css.quote} onClick={() => jumpTo(message.room, message.seq)}>
            <span className="visually-hidden">{text("messages.answerTo")} </span>
            <Avatar id={message.by} name={name ?? ""} size={16} />
            <b>
                <Name name={name} />
            </b>{" "}
            <span className={css.words}>{isBlocked ? "…" : <Markdown text={wordsOf(message)} inline />}</span>
        </button>
    );
}
