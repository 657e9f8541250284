import type { Message, RoomId, Seq } from "@hubbub/sdk";
import { saveMessage } from "@hubbub/sdk";
import {
    AlarmClock,
    Bookmark,
    CircleCheck,
    Copy,
    Flag,
    FolderInput,
    Forward,
    History,
    Link,
    ListChecks,
    MessageSquareDot,
    MessagesSquare,
    Pencil,
    Pin,
    PinOff,
    Reply,
    Trash2,
    Users,
} from "lucide-react";
import { type ReactNode, useContext } from "react";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { copy } from "@/lib/copy.ts";
import { startEditing } from "@/lib/editing.ts";
import { jumpers } from "@/lib/jump.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useAuthorSanctions } from "@/parts/moderation/sanctions.tsx";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { markUnread } from "@/parts/room/sync-marks.ts";
import { attempt } from "@/ui/attempt.ts";
import { toast } from "@/ui/toasts.tsx";
import { allowedOn, openedTool, parentOf, selectingIn } from "./actions.ts";
import { acceptAction, OpenPost } from "./open-post.ts";
import { answer, openThread } from "./replying.ts";
import { mayMove, maySelectIn, selectRangeTo } from "./selection.ts";

interface Item {
    label: string;
    icon: ReactNode;
    /** The shortcut for this action on a focused row. */
    shortcut?: string;
    danger?: boolean;
    run: () => void;
}

/** A message's URL. A reply opens in the thread pane of its parent room. */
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

/** The entries of a message's menu; `null` draws a line. */
export function useMenuItems(message: Message, list: RoomId): (Item | null)[] {
    const { room, seq, pinned, thread, reactions, edited_at, deleted } = message;
    const allowed = allowedOn(message);
    const post = useContext(OpenPost);
    const accept = acceptAction(post, message);
    const community = client.state.rooms.get().get(post?.forum ?? parentOf(room) ?? room)?.community;
    const sanctions = useAuthorSanctions(message, community);
    const isSelecting = selectingIn.get() === room;
    const size = 16;
    const open = (kind: "delete" | "move" | "edits" | "reactions") => () => openedTool.set({ kind, room, seq });
    const groups: (Item | false | null)[][] = [
        [
            accept && { ...accept, icon: <CircleCheck size={size} /> },
            allowed.reply && {
                label: text("messages.reply"),
                icon: <Reply size={size} className="pointing" />,
                shortcut: "R",
                run: () => answer(room, seq, list),
            },
            allowed.thread &&
                !post && {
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
            // Rows are also drawn outside lists, where there is no bar for a selection.
            !deleted &&
                list === room &&
                jumpers.has(room) &&
                maySelectIn(room) && {
                    label: text(isSelecting ? "selection.toHere" : "selection.start"),
                    icon: <ListChecks size={size} />,
                    shortcut: isSelecting ? "⇧X" : "X",
                    run: () => selectRangeTo(message),
                },
            mayMove(message) && {
                label: text("move.open"),
                icon: <FolderInput size={size} className="pointing" />,
                shortcut: "M",
                run: open("move"),
            },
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
                danger: true,
                run: open("delete"),
            },
        ],
        sanctions,
    ];
    const filled = groups
        .map((group) => group.filter((item): item is Item => Boolean(item)))
        .filter((group) => group.length);
    return filled.flatMap((group, index) => (index ? [null, ...group] : group));
}
