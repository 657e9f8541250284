import type { Message, RoomId, Seq } from "@hubbub/sdk";
import { saveMessage } from "@hubbub/sdk";
import {
    AlarmClock,
    Bookmark,
    Copy,
    Flag,
    Forward,
    History,
    Link,
    MessageSquareDot,
    MessagesSquare,
    Pencil,
    Pin,
    PinOff,
    Reply,
    SmilePlus,
    Trash2,
    Users,
} from "lucide-react";
import type { KeyboardEvent, ReactNode } from "react";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { copy } from "@/lib/copy.ts";
import { startEditing } from "@/lib/editing.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { recentEmoji } from "@/parts/emoji/recent.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { markUnread } from "@/parts/room/sync-marks.ts";
import { attempt } from "@/ui/attempt.ts";
import { Floating } from "@/ui/floating.tsx";
import { logicalKey } from "@/ui/logical-key.ts";
import menu from "@/ui/menu.module.css";
import { toast } from "@/ui/toasts.tsx";
import { allowedOn, openedTool, parentOf, react } from "./actions.ts";
import css from "./message-menu.module.css";
import { answer, openThread } from "./replying.ts";

interface Item {
    label: string;
    icon: ReactNode;
    /** The key that does the same on a row with the focus. */
    shortcut?: string;
    isDanger?: boolean;
    run: () => void;
}

const STEPS: Record<string, number> = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 };

interface MessageMenuProps {
    message: Message;
    /** The room or thread in whose list it was opened. */
    list: RoomId;
    at: DOMRect;
    onClose: () => void;
}

/** All that can be done with a message. */
export function MessageMenu({ message, list, at, onClose }: MessageMenuProps) {
    const { room, seq } = message;
    const allowed = allowedOn(message);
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
            {itemsFor(message, list).map((item, index) =>
                item ? (
                    <button
                        key={item.label}
                        type="button"
                        role="menuitem"
                        data-focus={item.isDanger ? undefined : true}
                        className={item.isDanger ? menu.danger : ""}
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

/** The URL of a message. One of a thread stands beside the room that the thread is in. */
function linkTo(room: RoomId, seq: Seq): string {
    const parent = parentOf(room);
    return location.origin + (parent ? routes.thread(parent, room, seq) : routes.message(room, seq));
}

function copyWords(words: string): void {
    copy(words).then(
        () => toast(text("common.copied")),
        () => toast(text("messages.notCopied")),
    );
}

/** `null` draws a line. */
function itemsFor(message: Message, list: RoomId): (Item | null)[] {
    const { room, seq, pinned, thread, reactions, edited_at, deleted } = message;
    const allowed = allowedOn(message);
    const community = client.state.rooms.get().get(parentOf(room) ?? room)?.community;
    const size = 16;
    const open = (kind: "delete" | "edits" | "reactions") => () => openedTool.set({ kind, room, seq });
    const groups: (Item | false | null)[][] = [
        [
            allowed.reply && {
                label: text("messages.reply"),
                icon: <Reply size={size} className="pointing" />,
                shortcut: "R",
                run: () => answer(room, seq, list),
            },
            allowed.thread && {
                label: text(thread ? "messages.thread" : "messages.newThread"),
                icon: <MessagesSquare size={size} />,
                shortcut: "T",
                run: () => openThread(message),
            },
            allowed.edit && {
                label: text("messages.edit"),
                icon: <Pencil size={size} />,
                shortcut: "E",
                run: () => startEditing(room, seq),
            },
            !deleted &&
                !message.poll && {
                    label: text("forward.action"),
                    icon: <Forward size={size} className="pointing" />,
                    run: () => openDialog({ kind: "forward", room, seq }),
                },
        ],
        [
            !deleted && {
                label: text("saved.save"),
                icon: <Bookmark size={size} />,
                run: () =>
                    attempt(
                        saveMessage(client.api, room, seq).then(() =>
                            toast(text("saved.done"), {
                                label: text("notify.show"),
                                run: () => navigate(routes.inbox("saved")),
                            }),
                        ),
                    ),
            },
            !deleted && {
                label: text("saved.remind"),
                icon: <AlarmClock size={size} />,
                run: () => openDialog({ kind: "remind", room, seq }),
            },
            {
                label: text("rooms.markUnread"),
                icon: <MessageSquareDot size={size} />,
                run: () => markUnread(room, seq),
            },
        ],
        [
            !deleted && {
                label: text("messages.copyText"),
                icon: <Copy size={size} />,
                run: () => copyWords(message.text),
            },
            { label: text("messages.copyLink"), icon: <Link size={size} />, run: () => copyWords(linkTo(room, seq)) },
            allowed.pin && {
                label: text(pinned ? "messages.unpin" : "messages.pin"),
                icon: pinned ? <PinOff size={size} /> : <Pin size={size} />,
                run: () => attempt(client.pin(room, seq, !pinned)),
            },
            reactions.length > 0 && {
                label: text("messages.whoReacted"),
                icon: <Users size={size} />,
                run: open("reactions"),
            },
            edited_at !== null &&
                !deleted && { label: text("messages.edits"), icon: <History size={size} />, run: open("edits") },
        ],
        [
            client.state.communities.get().size > 0 &&
                !deleted &&
                message.by !== client.state.me.get()?.id && {
                    label: text("reports.report"),
                    icon: <Flag size={size} />,
                    run: () =>
                        openDialog(
                            community
                                ? { kind: "report", community, user: message.by, message: { room, seq } }
                                : { kind: "report-direct", user: message.by },
                        ),
                },
            allowed.delete && {
                label: text("messages.delete"),
                icon: <Trash2 size={size} />,
                isDanger: true,
                run: open("delete"),
            },
        ],
    ];
    const filled = groups
        .map((group) => group.filter((item): item is Item => Boolean(item)))
        .filter((group) => group.length);
    return filled.flatMap((group, index) => (index ? [null, ...group] : group));
}
