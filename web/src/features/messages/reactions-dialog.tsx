import { asRefusal, listReacted, type Message, type User } from "@hubbub/sdk";
import { useCallback, useEffect, useState } from "react";
import { client, nameAt } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { Button } from "@/ui/button.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Loading } from "@/ui/states.tsx";
import { parentOf } from "./actions.ts";
import css from "./dialogs.module.css";

/** Who reacted, by emoji. */
export function ReactionsDialog({ message, onClose }: { message: Message; onClose: () => void }) {
    const { reactions } = message;
    const [chosen, choose] = useState(reactions[0]?.emoji ?? "");
    const shown = reactions.find(({ emoji }) => emoji === chosen) ?? reactions[0];
    return (
        <Dialog title={text("messages.reactions")} onClose={onClose} size="small">
            <div className={css.tabs} role="tablist" aria-label={text("messages.reactions")}>
                {reactions.map(({ emoji, count }) => (
                    <button
                        key={emoji}
                        type="button"
                        role="tab"
                        aria-selected={emoji === shown?.emoji}
                        aria-label={text("messages.reacted", { emoji, count })}
                        onClick={() => choose(emoji)}
                    >
                        <EmojiText text={emoji} /> <span>{count}</span>
                    </button>
                ))}
            </div>
            {shown ? (
                <People key={`${shown.emoji} ${shown.count}`} message={message} emoji={shown.emoji} />
            ) : (
                <p>{text("messages.noReactions")}</p>
            )}
        </Dialog>
    );
}

function People({ message: { room, seq }, emoji }: { message: Message; emoji: string }) {
    const [people, setPeople] = useState<readonly User[]>([]);
    /** The next page; `null` after the last, `undefined` before the first. */
    const [next, setNext] = useState<string | null>();
    const [failure, setFailure] = useState("");
    const read = useCallback(
        async (cursor?: string | null) => {
            try {
                const page = await listReacted(client.api, room, seq, emoji, cursor);
                client.people.learn(page.items);
                setPeople((before) => (cursor ? [...before, ...page.items] : page.items));
                setNext(page.next);
                setFailure("");
            } catch (error) {
                setFailure(errorMessage(asRefusal(error)));
            }
        },
        [room, seq, emoji],
    );
    useEffect(() => void read(), [read]);
    return (
        <div role="tabpanel" aria-label={emoji}>
            <ul className={css.people}>
                {people.map((user) => (
                    <li key={user.id}>
                        <PersonAvatar id={user.id} size={32} />
                        <b>{nameAt(user, parentOf(room) ?? room)}</b>
                        <span>@{user.name}</span>
                    </li>
                ))}
            </ul>
            {failure && (
                <p className={css.failure} role="alert">
                    {failure} <Button onClick={() => void read(next)}>{text("common.retry")}</Button>
                </p>
            )}
            {next === undefined && !failure && <Loading />}
            {next && !failure && <Button onClick={() => void read(next)}>{text("messages.showMore")}</Button>}
        </div>
    );
}
