import { type Message, type PollResults, readVoters } from "@hubbub/sdk";
import { useId, useState } from "react";
import { client, nameAt } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./poll.module.css";

/** Voters shown per answer until the list is expanded. */
const FIRST_VOTERS = 8;

interface VotersProps {
    message: Message;
    poll: PollResults;
}

/** Who chose which answer, as it was when the dialog opened: following a busy poll would cost a request for each vote. */
export function VotersDialog({ message, poll: live, onClose }: VotersProps & { onClose: () => void }) {
    const [poll] = useState(live);
    return (
        <Dialog title={text("polls.votersTitle")} onClose={onClose}>
            {poll.answers.map(
                (answer, at) => !!poll.counts[at] && <Voters key={answer} message={message} poll={poll} at={at} />,
            )}
        </Dialog>
    );
}

function Voters({ message: { room, seq }, poll, at }: VotersProps & { at: number }) {
    const id = useId();
    const [isWhole, setWhole] = useState(false);
    const { value, refusal, reload } = useLoaded(`${room} ${seq} ${at}`, async () => {
        const { items } = await readVoters(client.api, room, seq, at);
        client.people.learn(items);
        return items;
    });
    const count = poll.counts[at] ?? 0;
    const shown = (isWhole ? value : value?.slice(0, FIRST_VOTERS)) ?? [];
    return (
        <div className={css.voters}>
            <h3 id={id}>
                <bdi>
                    <EmojiText text={poll.answers[at] ?? ""} />
                </bdi>{" "}
                <small>{text("polls.votes", { count })}</small>
            </h3>
            {!value && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
            <ul aria-labelledby={id}>
                {shown.map((user) => (
                    <li key={user.id} title={`@${user.name}`}>
                        <PersonAvatar id={user.id} size={24} />
                        <bdi>{nameAt(user, room)}</bdi>
                    </li>
                ))}
            </ul>
            {isWhole && count > shown.length && (
                <small>{text("polls.moreVoters", { count: count - shown.length })}</small>
            )}
            {value && value.length > FIRST_VOTERS && (
                <button type="button" className={css.action} aria-expanded={isWhole} onClick={() => setWhole(!isWhole)}>
                    {text(isWhole ? "polls.showFewer" : "polls.showMore")}
                </button>
            )}
        </div>
    );
}
