import { closePoll, type Message, type PollResults, vote } from "@hubbub/sdk";
import { ChartNoAxesColumn, Check, Trophy } from "lucide-react";
import { type ReactNode, useEffect, useId, useRef, useState } from "react";
import { createPortal } from "react-dom";
import { client, useMe } from "@/lib/client.ts";
import { shortMomentOf } from "@/lib/format.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { locale } from "@/lib/text/language.ts";
import { text } from "@/lib/text/text.ts";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import { excerptOf } from "@/parts/markdown/excerpt.ts";
import { attempt } from "@/ui/attempt.ts";
import { Confirm } from "@/ui/confirm.tsx";
import css from "./poll.module.css";
import { VotersDialog } from "./poll-voters.tsx";

const LABEL_CHARS_MAX = 300;
/** Timers overflow after 24 days. */
const WAIT_MS_MAX = 2 ** 31 - 1;

/** Whether `time` has come; redraws when it does. */
function useHasPassed(time: string): boolean {
    const [, redraw] = useState(0);
    const left = Date.parse(time) - client.serverNow();
    useEffect(() => {
        const timer = left > 0 ? setTimeout(redraw, Math.min(left, WAIT_MS_MAX), left) : undefined;
        return () => clearTimeout(timer);
    }, [left]);
    return left <= 0;
}

/** The person's answers, and a function that replaces them. A vote shows at once. */
function useVote({ room, seq }: Message, poll: PollResults) {
    // The vote in flight. Votes are sent in order, so the last click wins.
    const [sent, setSent] = useState<readonly number[] | null>(null);
    const last = useRef<Promise<unknown>>(Promise.resolve());
    useEffect(() => setSent((known) => (`${known}` === `${poll.mine}` ? null : known)), [poll.mine, sent]);
    const choose = (answers: number[]) => {
        setSent(answers);
        const request = last.current.then(() => vote(client.api, room, seq, answers));
        last.current = request.catch(() => setSent(null));
        attempt(request);
    };
    return [sent ?? poll.mine, choose] as const;
}

interface PollProps {
    message: Message;
    poll: PollResults;
    /** The rendered question. */
    children?: ReactNode;
}

/** A poll's card: its answers with their shares of the voters. */
export default function Poll({ message, poll, children }: PollProps) {
    const { room, seq, by } = message;
    const [may, name, isMine] = [usePermissions({ room }), useId(), useMe()?.id === by];
    const isClosed = useHasPassed(poll.closes_at);
    const [mine, choose] = useVote(message, poll);
    const [dialog, setDialog] = useState<"voters" | "close" | null>(null);
    const card = useRef<HTMLFieldSetElement>(null);
    const toggled = (at: number) => (mine.includes(at) ? mine.filter((one) => one !== at) : [...mine, at].sort());
    const withdraw = () => {
        choose([]);
        // Move the focus, since the button disappears with the vote.
        card.current?.querySelector("input")?.focus();
    };
    const mayVote = !isClosed && may("react");
    const onClose = () => setDialog(null);
    return (
        <fieldset ref={card} className={css.poll} aria-label={excerptOf(message.text, LABEL_CHARS_MAX, room)}>
            <div className={css.question}>{children}</div>
            <p className={css.kind}>
                <ChartNoAxesColumn size={14} />
                {text(isClosed ? "polls.result" : poll.multiple ? "polls.chooseSeveral" : "polls.chooseOne")}
            </p>
            {poll.answers.map((answer, at) => (
                <Answer key={answer} poll={poll} at={at} isClosed={isClosed}>
                    <input
                        type={poll.multiple ? "checkbox" : "radio"}
                        name={name}
                        checked={mine.includes(at)}
                        disabled={!mayVote}
                        onChange={() => choose(poll.multiple ? toggled(at) : [at])}
                    />
                    {mine.includes(at) && <Check size={14} />}
                </Answer>
            ))}
            <div className={css.footer}>
                <p>
                    {text("polls.voters", { count: poll.voters })} ·{" "}
                    {isClosed ? text("polls.closed") : text("polls.closes", { time: shortMomentOf(poll.closes_at) })}
                </p>
                {poll.voters > 0 && <Action label={text("polls.showVoters")} onClick={() => setDialog("voters")} />}
                {mayVote && mine.length > 0 && <Action label={text("polls.withdraw")} onClick={withdraw} />}
                {!isClosed && (isMine || may("manageMessages")) && (
                    <Action label={text("polls.close")} onClick={() => setDialog("close")} />
                )}
            </div>
            {dialog === "voters" &&
                createPortal(<VotersDialog message={message} poll={poll} onClose={onClose} />, document.body)}
            {dialog === "close" &&
                createPortal(
                    <Confirm
                        title={text("polls.closeTitle")}
                        action={text("polls.close")}
                        run={() => closePoll(client.api, room, seq)}
                        onClose={onClose}
                    >
                        <p>{text("polls.closeHint")}</p>
                    </Confirm>,
                    document.body,
                )}
        </fieldset>
    );
}

const Action = ({ label, onClick }: { label: string; onClick: () => void }) => (
    <button type="button" className={css.action} onClick={onClick}>
        {label}
    </button>
);

interface AnswerProps {
    poll: PollResults;
    at: number;
    isClosed: boolean;
    /** The answer's radio button or checkbox. */
    children: ReactNode;
}

function Answer({ poll, at, isClosed, children }: AnswerProps) {
    const count = poll.counts[at] ?? 0;
    const share = count / (poll.voters || 1);
    const hasWon = isClosed && count === Math.max(1, ...poll.counts);
    return (
        // biome-ignore lint/a11y/noLabelWithoutControl: the input is among the children
        <label className={css.answer} data-result={isClosed ? (hasWon ? "won" : "lost") : undefined}>
            {children}
            <bdi>
                <EmojiText text={poll.answers[at] ?? ""} />
                {hasWon && <Trophy size={14} className={css.trophy ?? ""} role="img" aria-label={text("polls.won")} />}
            </bdi>
            <small>{text("polls.votes", { count })}</small>
            <b>{share.toLocaleString(locale(), { style: "percent" })}</b>
            <span className={css.bar}>
                <i style={{ width: `${100 * share}%` }} />
            </span>
        </label>
    );
}
