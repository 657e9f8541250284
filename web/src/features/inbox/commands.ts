/** The stream's commands that involve the page, and the keys for all of them. */

import type { RoomEntry } from "@hubbub/sdk";
import { useLayoutEffect } from "react";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { openTempField } from "@/lib/temp-field.ts";
import { text } from "@/lib/text/text.ts";
import { passTo } from "@/parts/composer/thread-field.ts";
import type { Item, Stream } from "./stream.ts";

export const pathOf = ({ id, parent }: RoomEntry): string =>
    parent ? routes.thread(parent.room, id) : routes.room(id);

const roomOf = (item: Item | null) => client.state.rooms.get().get(item?.room ?? "");

/** A forum takes replies only in its posts. */
export const takesReplies = (item: Item | null): item is Item => !!item && roomOf(item)?.kind !== "forum";

export function startReply(stream: Stream, item = stream.state.get().current): void {
    if (!takesReplies(item)) return;
    // Until the composer has the caret, the reply's letters would be commands.
    passTo(item.room, openTempField(item.room, text("composer.label")));
    stream.reply(item);
}

function openCurrent(stream: Stream): void {
    const room = roomOf(stream.state.get().current);
    if (room) navigate(pathOf(room));
}

const COMMANDS: Record<string, (stream: Stream) => void> = {
    e: (stream) => stream.markRead(),
    j: (stream) => stream.skip(1),
    k: (stream) => stream.skip(-1),
    z: (stream) => stream.undo(),
    r: startReply,
    o: openCurrent,
};

/** On a keyboard without Latin letters, the key's position counts. */
const letterOf = ({ key, code }: KeyboardEvent): string =>
    (/^(?!\p{Script=Latin})\p{L}$/u.test(key) ? code.replace("Key", "") : key).toLowerCase();

export function useStreamKeys(stream: Stream): void {
    useLayoutEffect(() => {
        const onKeyDown = (event: KeyboardEvent) => {
            const { target, defaultPrevented, ctrlKey, metaKey, altKey, isComposing, repeat } = event;
            if (!(target instanceof Element) || defaultPrevented || ctrlKey || metaKey || altKey || isComposing) return;
            if (!target.matches("body, main *, a[href='/inbox']") || target.closest("dialog, [popover]")) return;
            if (event.key === "Escape")
                return target.closest<HTMLElement>("[data-item]")?.focus({ preventScroll: true });
            const letter = letterOf(event);
            const command = COMMANDS[letter];
            if (
                !command ||
                target.closest("textarea, select, input:not([type=radio]), [contenteditable], [data-reply]")
            )
                return;
            event.preventDefault();
            // A key that is held down may move, but must not clear the inbox.
            if (!repeat || letter === "j" || letter === "k") command(stream);
        };
        // Ahead of the page's own shortcuts, which listen on the window.
        document.addEventListener("keydown", onKeyDown);
        return () => document.removeEventListener("keydown", onKeyDown);
    }, [stream]);
}
