import type { Message, Reaction, RoomId, Seq } from "@hubbub/sdk";
import { SmilePlus } from "lucide-react";
import { useRef } from "react";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/core.ts";
import { EmojiName } from "@/parts/markdown/emoji-name.tsx";
import { allowedOn, openedTool, react } from "./actions.ts";
import css from "./reactions.module.css";
import { whoReacted } from "./who-reacted.ts";

export function Reactions({ message }: { message: Message }) {
    const { room, seq, reactions } = message;
    usePermissions({ room });
    const isAllowed = allowedOn(message).react;
    return (
        <ul className={css.reactions} aria-label={text("messages.reactions")}>
            {reactions.map((reaction) => (
                <li key={reaction.emoji}>
                    <Chip room={room} seq={seq} reaction={reaction} isAllowed={isAllowed} />
                </li>
            ))}
            {isAllowed && (
                <li>
                    <button
                        type="button"
                        className={`${css.chip} ${css.add}`}
                        aria-label={text("messages.react")}
                        data-tip={text("messages.react")}
                        onClick={({ currentTarget }) =>
                            openedTool.set({ kind: "emoji", room, seq, at: currentTarget.getBoundingClientRect() })
                        }
                    >
                        <SmilePlus size={16} />
                    </button>
                </li>
            )}
        </ul>
    );
}

interface ChipProps {
    room: RoomId;
    seq: Seq;
    reaction: Reaction;
    isAllowed: boolean;
}

function Chip({ room, seq, reaction, isAllowed }: ChipProps) {
    const { emoji, count, me } = reaction;
    const chip = useRef<HTMLButtonElement>(null);
    /** Loads who reacted on hover, in time for the tooltip. */
    const learn = async () => {
        const who = await whoReacted(room, seq, reaction);
        if (chip.current && who) chip.current.dataset.tip = who;
    };
    const begin = () => void learn().catch(() => {});
    return (
        <button
            ref={chip}
            type="button"
            className={css.chip}
            aria-pressed={me}
            aria-disabled={!isAllowed || undefined}
            aria-label={text("messages.reacted", { emoji, count })}
            data-tip={text("messages.people", { count })}
            onPointerEnter={begin}
            onFocus={begin}
            onClick={() => (isAllowed ? react(room, seq, emoji, !me) : undefined)}
        >
            <span className={css.emoji} aria-hidden="true">
                {emoji[0] === ":" ? <EmojiName name={emoji.slice(1, -1)} /> : emoji}
            </span>
            {/* The key remounts the number, which restarts its animation. */}
            <span key={count} className={css.count} aria-hidden="true">
                {count}
            </span>
        </button>
    );
}
