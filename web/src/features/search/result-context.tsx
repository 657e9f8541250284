import { type Message, type RoomId, readHistory, type Seq } from "@hubbub/sdk";
import type { ReactNode } from "react";
import { client, useUser } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { Name } from "@/parts/person/person-name.tsx";
import css from "./hit.module.css";

/** Messages shown with a result, itself included. */
const SHOWN = 5;

interface ResultContextProps {
    room: RoomId;
    seq: Seq;
    children: ReactNode;
}

/** Shows the messages around a result, inline. */
export function ResultContext({ room, seq, children }: ResultContextProps) {
    const { value, refusal } = useLoaded(`${room} ${seq}`, async () => {
        const { messages, users } = await readHistory(client.api, room, { around: seq, limit: SHOWN });
        client.people.learn(users ?? []);
        return messages.filter((message) => !message.deleted);
    });
    const lines = (isHere: (message: Message) => boolean) =>
        value?.filter(isHere).map((message) => <Line key={message.seq} message={message} />);
    return (
        <>
            {lines((message) => message.seq < seq)}
            {children}
            {lines((message) => message.seq > seq)}
            {!value && !refusal && <p className={css.line}>{text("common.loading")}</p>}
            {refusal && (
                <p role="alert" className={css.line}>
                    {errorMessage(refusal)}
                </p>
            )}
        </>
    );
}

function Line({ message: { by, text } }: { message: Message }) {
    return (
        <p className={css.line}>
            <b>
                <Name name={useUser(by)?.display} />
            </b>{" "}
            <Markdown text={text} inline />
        </p>
    );
}
