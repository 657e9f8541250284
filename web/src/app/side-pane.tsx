/** The pane beside a room. The URL selects its content. */

import type { RoomId } from "@hubbub/sdk";
import { lazy } from "react";
import { useRoom } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { seqOf } from "@/lib/seq-of.ts";
import { text } from "@/lib/text/text.ts";
import { Boundary } from "@/ui/boundary.tsx";
import { PaneResizer } from "./pane-resizer.tsx";
import css from "./room-page.module.css";

const ThreadPane = lazy(() => import("@/features/messages/thread-pane.tsx"));
const ThreadsPane = lazy(() => import("@/features/threads/threads-pane.tsx"));
const PinsPane = lazy(() => import("@/features/messages/pins-pane.tsx"));
const MembersPane = lazy(() => import("@/features/people/members-pane.tsx"));
const SearchPane = lazy(() => import("@/features/search/search-pane.tsx"));

const LABELS = {
    thread: "rooms.threads",
    threads: "rooms.threads",
    pins: "rooms.pins",
    members: "rooms.members",
    search: "rooms.search",
} as const;

interface SidePaneProps {
    room: RoomId;
    /** The part of the URL after the room. */
    path: readonly string[];
}

export default function SidePane({ room, path: [pane = "", second = "", third] }: SidePaneProps) {
    const label = LABELS[pane as keyof typeof LABELS];
    // The member list changes when the room becomes private or public.
    const { private: isPrivate, kind } = useRoom(room) ?? {};
    return (
        <>
            {pane === "search" && third && kind !== "forum" && (
                // A reply found by search opens in the message area, so that the results stay visible.
                <main className={css.thread} data-region="messages">
                    <Boundary key={second}>
                        <ThreadPane
                            room={room}
                            thread={second}
                            target={seqOf(third)}
                            back={routes.pane(room, "search") + location.search}
                        />
                    </Boundary>
                </main>
            )}
            <aside className={css.pane} data-region="pane" aria-label={label && text(label)}>
                <PaneResizer />
                <Boundary>
                    {pane === "thread" && second && (
                        <ThreadPane key={second} room={room} thread={second} target={seqOf(third)} />
                    )}
                    {pane === "threads" && <ThreadsPane key={room} room={room} />}
                    {pane === "pins" && <PinsPane key={room} room={room} />}
                    {pane === "members" && <MembersPane key={`${room} ${isPrivate}`} room={room} />}
                    {pane === "search" && <SearchPane room={room} />}
                </Boundary>
            </aside>
        </>
    );
}
