import type { Message, RoomId } from "@hubbub/sdk";
import { SmilePlus } from "lucide-react";
import type { KeyboardEvent } from "react";
import { text } from "@/lib/text/text.ts";
import { recentEmoji } from "@/parts/emoji/recent.ts";
import { Floating } from "@/ui/floating.tsx";
import { logicalKey } from "@/ui/logical-key.ts";
import menu from "@/ui/menu.module.css";
import { allowedOn, openedTool, react } from "./actions.ts";
import css from "./message-menu.module.css";
import { useMenuItems } from "./use-menu-items.tsx";

const STEPS: Record<string, number> = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 };

interface MessageMenuProps {
    message: Message;
    /** The room or thread in whose list it was opened. */
    list: RoomId;
    at: DOMRect;
    onClose: () => void;
}

/** A message's action menu. */
export function MessageMenu({ message, list, at, onClose }: MessageMenuProps) {
    const { room, seq } = message;
    const allowed = allowedOn(message);
    const items = useMenuItems(message, list);
    const choose = (run: () => void) => () => {
        onClose();
        run();
    };
    const onKeyDown = (event: KeyboardEvent<HTMLDivElement>) => {
        const entries = [...event.currentTarget.querySelectorAll<HTMLElement>("button")];
        const from = entries.indexOf(document.activeElement as HTMLElement);
        const step = STEPS[logicalKey(event.key)];
        if (step) entries.at((from + step) % entries.length)?.focus();
        else if (event.key === "Home") entries[0]?.focus();
        else if (event.key === "End") entries.at(-1)?.focus();
        else if (event.key === "Tab") onClose();
        else return;
        event.preventDefault();
        event.stopPropagation();
    };
    return (
        <Floating
            at={at}
            role="menu"
            label={text("messages.actions")}
            className={`${menu.menu} ${css.menu}`}
            onClose={onClose}
            onKeyDown={onKeyDown}
        >
            {allowed.react && (
                <div className={css.quick}>
                    {recentEmoji(5).map((emoji) => (
                        <button
                            key={emoji}
                            type="button"
                            role="menuitem"
                            aria-label={text("messages.reactWith", { emoji })}
                            onClick={choose(() => react(room, seq, emoji))}
                        >
                            {emoji}
                        </button>
                    ))}
                    <button
                        type="button"
                        role="menuitem"
                        aria-label={text("messages.react")}
                        onClick={() => openedTool.set({ kind: "emoji", room, seq, at })}
                    >
                        <SmilePlus size={20} />
                    </button>
                </div>
            )}
            {items.map((item, index) =>
                item ? (
                    <button
                        key={item.label}
                        type="button"
                        role="menuitem"
                        data-focus={item.danger ? undefined : true}
                        className={item.danger ? menu.danger : ""}
                        onClick={choose(item.run)}
                    >
                        {item.icon}
                        <span className={css.label}>{item.label}</span>
                        {item.shortcut && <kbd>{item.shortcut}</kbd>}
                    </button>
                ) : (
                    <hr key={index} />
                ),
            )}
        </Floating>
    );
}
