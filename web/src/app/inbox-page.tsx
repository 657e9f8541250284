/** The inbox, whose stream draws messages with the rows and tools of a room. */

import type { RoomEntry } from "@hubbub/sdk";
import { Fragment, type KeyboardEvent, lazy, useEffect, useState } from "react";
import { Link } from "wouter";
import { Inbox } from "@/features/inbox/inbox.tsx";
import type { MessagesProps } from "@/features/inbox/item-messages.tsx";
import { openedTool } from "@/features/messages/actions.ts";
import { type Entry, isContinued, isMessage, isQuiet, keyOf, timeOfEntry } from "@/features/messages/entries.ts";
import { MessageRow } from "@/features/messages/message-row.tsx";
import { Quote } from "@/features/messages/quote.tsx";
import { forgetMessages } from "@/features/messages/use-message.ts";
import { openMenu, usePointer } from "@/features/messages/use-pointer.ts";
import { client, useMe } from "@/lib/client.ts";
import { useEditing } from "@/lib/editing.ts";
import { isSameDay } from "@/lib/format.ts";
import { routes } from "@/lib/routes.ts";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import { Boundary } from "@/ui/boundary.tsx";
import css from "./inbox-page.module.css";

const Tools = lazy(() => import("@/features/messages/tools.tsx"));

export default function InboxPage({ tab }: { tab: string | undefined }) {
    useEffect(() => forgetMessages, []);
    // After a restore of the server, seqs refer to different messages.
    const [restoredAt, setRestoredAt] = useState("");
    useEffect(() => client.on("restored", setRestoredAt), []);
    return <Inbox key={restoredAt} tab={tab} Messages={Messages} />;
}

function Messages({ room, earlier, gap, entries }: MessagesProps) {
    const me = useMe()?.id ?? "";
    const editing = useEditing(room.id);
    const { active, isUsed, use, props: pointer } = usePointer();
    useEffect(() => openedTool.subscribe(() => use(true)), [use]);
    const all = [...earlier, ...entries];
    const draw = (entry: Entry, index: number) => {
        const before = all[index - 1];
        const isApart = index <= earlier.length || room.kind === "forum";
        // Today needs no heading.
        const day = before ? timeOfEntry(before) : new Date(client.serverNow()).toISOString();
        return (
            <Fragment key={keyOf(entry, me)}>
                <PostTitle room={room} entry={entry} />
                <MessageRow
                    room={room.id}
                    me={me}
                    entry={entry}
                    isFirst={!isQuiet(entry) && (isApart || !isContinued(before, entry, me))}
                    isFirstOfDay={isMessage(entry) && !isSameDay(day, timeOfEntry(entry))}
                    isEditing={isMessage(entry) && entry.seq === editing}
                />
            </Fragment>
        );
    };
    const rows = all.map(draw);
    return (
        <div
            className={css.messages}
            role="log"
            aria-live="off"
            data-list={room.id}
            onKeyDown={moveBetweenRows}
            {...pointer}
        >
            {room.parent && (
                <div className={css.root}>
                    <Quote {...room.parent} />
                </div>
            )}
            {rows.slice(0, earlier.length)}
            {gap}
            {rows.slice(earlier.length)}
            {isUsed && (
                <Boundary instead={null}>
                    <Tools room={room.id} active={active} />
                </Boundary>
            )}
        </div>
    );
}

/** A forum's messages are its posts. */
function PostTitle({ room, entry }: { room: RoomEntry; entry: Entry }) {
    if (room.kind !== "forum" || !isMessage(entry) || !entry.thread) return null;
    return (
        <h3 className={css.post}>
            <Link href={routes.thread(room.id, entry.thread.room)} dir="auto">
                <EmojiText text={entry.thread.title} />
            </Link>
        </h3>
    );
}

/** As in a room, the arrows lead from message to message and Enter opens the menu. The letters belong to the stream. */
function moveBetweenRows(event: KeyboardEvent<HTMLElement>): void {
    const target = event.target as HTMLElement;
    if (event.defaultPrevented || event.altKey || !target.matches("article, article :is(a, button)")) return;
    const rows = [...event.currentTarget.querySelectorAll("article")];
    const at = rows.findIndex((row) => row.contains(target));
    if (event.key === "ArrowDown") (rows[at + 1] ?? rows[at])?.focus();
    else if (event.key === "ArrowUp") (rows[at - 1] ?? rows[at])?.focus();
    else if (event.key === "Enter" && target.dataset.seq) openMenu(target);
    else return;
    event.preventDefault();
}
