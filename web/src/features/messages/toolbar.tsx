import type { RoomId, Seq } from "@hubbub/sdk";
import { CircleCheck, Ellipsis, MessagesSquare, Pencil, Reply, SmilePlus } from "lucide-react";
import { useContext, useEffect, useLayoutEffect, useState } from "react";
import { createPortal } from "react-dom";
import { useValue } from "@/lib/client.ts";
import { startEditing, useEditing } from "@/lib/editing.ts";
import { usePermissions } from "@/lib/permissions.ts";
import type { Store } from "@/lib/store.ts";
import { text } from "@/lib/text/text.ts";
import { recentEmoji } from "@/parts/emoji/recent.ts";
import { IconButton } from "@/ui/button.tsx";
import { allowedOn, openedTool, react, selectingIn } from "./actions.ts";
import { acceptAction, OpenPost } from "./open-post.ts";
import { answer, openThread } from "./replying.ts";
import css from "./toolbar.module.css";
import { useMessage } from "./use-message.ts";
import { listOf, openMenu, rowOf } from "./use-pointer.ts";

/** One toolbar for all rows. It moves into the hovered row, so that Tab leads from that row to its buttons. */
export function Toolbar({ list, active }: { list: RoomId; active: Store<HTMLElement | null> }) {
    const row = useValue(active);
    const [place] = useState(() => {
        const element = document.createElement("div");
        element.className = css.place ?? "";
        return element;
    });
    useLayoutEffect(() => {
        if (row) row.append(place);
        else place.remove();
    }, [row, place]);
    useLayoutEffect(() => () => place.remove(), [place]);
    useEffect(() => hideWhileWriting(active, list), [active, list]);
    const { room, seq } = row?.dataset ?? {};
    return room && seq ? createPortal(<Buttons room={room} seq={Number(seq)} />, place) : null;
}

/** Hides the toolbar when the focus leaves its row, and from a key press until the pointer moves again. */
function hideWhileWriting(active: Store<HTMLElement | null>, list: RoomId): () => void {
    const ends = new AbortController();
    const on = (name: string, listener: (event: Event) => void) =>
        addEventListener(name, listener, { capture: true, signal: ends.signal });
    let isTyping = false;
    on("input", () => {
        isTyping = true;
        active.set(null);
    });
    on("focusin", ({ target }) => {
        // A menu gives the focus back to the button that opened it.
        const isKept = target instanceof Element && target.closest("[popover], dialog");
        if (!isKept && !active.get()?.matches(":hover, :focus-within")) active.set(null);
    });
    // New messages move rows under a resting pointer.
    on("pointerover", (event) => isTyping && rowOf(event.target) && event.stopPropagation());
    on("pointermove", (event) => {
        const { pointerType, buttons, target } = event as PointerEvent;
        const row = pointerType === "mouse" && !buttons ? rowOf(target) : null;
        if (isTyping && row && listOf(row) === list) active.set(row);
        isTyping = false;
    });
    return () => ends.abort();
}

function Buttons({ room, seq }: { room: RoomId; seq: Seq }) {
    const message = useMessage(room, seq);
    usePermissions({ room });
    const isEditing = useEditing(room) === seq;
    const isSelecting = useValue(selectingIn) === room;
    const post = useContext(OpenPost);
    if (!message || isEditing || isSelecting) return null;
    const allowed = allowedOn(message);
    const accept = acceptAction(post, message);
    const size = 18;
    return (
        <div className={css.toolbar} role="toolbar" aria-label={text("messages.actions")}>
            {allowed.react &&
                recentEmoji(3).map((emoji) => (
                    <IconButton
                        key={emoji}
                        className={css.button}
                        label={text("messages.reactWith", { emoji })}
                        icon={<span className={css.emoji}>{emoji}</span>}
                        onClick={() =>
                            react(room, seq, emoji, !message.reactions.some((one) => one.emoji === emoji && one.me))
                        }
                    />
                ))}
            {allowed.react && (
                <IconButton
                    className={css.button}
                    label={text("messages.react")}
                    icon={<SmilePlus size={size} />}
                    onClick={({ currentTarget }) =>
                        openedTool.set({ kind: "emoji", room, seq, at: currentTarget.getBoundingClientRect() })
                    }
                />
            )}
            {allowed.reply && (
                <IconButton
                    className={css.button}
                    label={text("messages.reply")}
                    icon={<Reply size={size} className="pointing" />}
                    onClick={({ currentTarget }) => answer(room, seq, listOf(currentTarget))}
                />
            )}
            {accept && (
                <IconButton
                    className={css.button}
                    label={accept.label}
                    icon={<CircleCheck size={size} />}
                    onClick={accept.run}
                />
            )}
            {allowed.thread && !post && (
                <IconButton
                    className={css.button}
                    label={text("messages.thread")}
                    icon={<MessagesSquare size={size} />}
                    onClick={() => openThread(message)}
                />
            )}
            {allowed.edit && (
                <IconButton
                    className={css.button}
                    label={text("messages.edit")}
                    icon={<Pencil size={size} />}
                    onClick={() => startEditing(room, seq)}
                />
            )}
            <IconButton
                className={css.button}
                label={text("messages.more")}
                icon={<Ellipsis size={size} />}
                aria-haspopup="menu"
                onClick={({ currentTarget }) => {
                    const { left, bottom } = currentTarget.getBoundingClientRect();
                    const row = rowOf(currentTarget);
                    if (row) openMenu(row, left, bottom);
                }}
            />
        </div>
    );
}
