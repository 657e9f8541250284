/** One room: its header, messages, composer and side pane. */

import type { RoomEntry, RoomId, Seq } from "@hubbub/sdk";
import { lazy, useEffect, useLayoutEffect, useRef, useState, useSyncExternalStore } from "react";
import { navigate } from "wouter/use-browser-location";
import { MessageList } from "@/features/messages/message-list.tsx";
import { TypingLine } from "@/features/messages/typing-line.tsx";
import { RoomHeader } from "@/features/rooms/room-header.tsx";
import { client, useCommunities, useMe, useValue } from "@/lib/client.ts";
import { usePageTitle } from "@/lib/page-title.ts";
import { usePreferences } from "@/lib/preferences.ts";
import { rememberRoom } from "@/lib/recent-rooms.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { routes } from "@/lib/routes.ts";
import { seqOf } from "@/lib/seq-of.ts";
import { roomIsReadable, soon } from "@/lib/soon.ts";
import { dropTempField, tempField } from "@/lib/temp-field.ts";
import { text } from "@/lib/text/core.ts";
import { Composer } from "@/parts/composer/composer.tsx";
import { awaitThreadField } from "@/parts/composer/thread-field.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { Boundary } from "@/ui/boundary.tsx";
import { Failed } from "@/ui/states.tsx";
import css from "./room-page.module.css";

const SidePane = lazy(() => import("./side-pane.tsx"));
const ForumPage = lazy(() => import("./room-page-forum.tsx"));
const RequestBar = soon(() => import("@/features/rooms/menus.ts").then((menus) => ({ default: menus.RequestBar })));
const GoneRoom = lazy(() => import("./gone-room.tsx"));
const FirstSteps = lazy(() => import("@/features/rooms/first-steps.tsx"));

interface RoomPageProps {
    room: RoomId;
    /** What follows the room in the URL: a message's seq, or the name of a pane. */
    path: readonly string[];
}

const GONE = new Set(["not_found", "not_member", "forbidden"]);

export function RoomPage({ room, path }: RoomPageProps) {
    const [first, second] = path;
    useEffect(() => client.timelines.open(room), [room]);
    useEffect(() => rememberRoom(room), [room]);
    const entry = useRoomMetadata(room);
    const community = useCommunities().get(entry?.community ?? "");
    const name = nameOfRoom(entry);
    usePageTitle([name, community?.name].filter(Boolean).join(" · "));
    useThreadBesideItsRoom(room, entry, seqOf(first));
    useLayoutEffect(() => dropTempField, []);
    const failure = useValue(client.state.failures.of(room));
    const wasThere = useIsGone(entry);
    const isGone = wasThere || GONE.has(failure?.code ?? "");
    const { paneWidth } = usePreferences();
    // After a restore of the server, seqs refer to different messages, so the lists are remounted.
    const [restores, setRestores] = useState(0);
    useEffect(() => client.on("restored", () => setRestores((count) => count + 1)), []);
    const me = useMe()?.id;
    // The empty first room of a community whose only member is its owner shows the first steps.
    const isNew = useIsEmpty(room) && entry?.position === 0 && community?.member_count === 1 && community.owner === me;
    const isForum = entry?.kind === "forum";
    const isPost = isForum && (first === "thread" || first === "new");
    const pane = first && !isPost && seqOf(first) === null ? first : undefined;
    // The results of a search stay while one of them is shown.
    const seq = seqOf(pane === "search" ? second : first);
    const hasMessages = !isGone && !failure && !isNew && !isForum;
    useEffect(() => {
        if (!hasMessages) roomIsReadable();
    }, [hasMessages]);
    if (isGone) {
        return (
            <Boundary>
                <GoneRoom room={room} path={path} wasThere={wasThere} />
            </Boundary>
        );
    }
    return (
        <div
            className={css.page}
            data-pane={pane ? "open" : undefined}
            style={{ "--pane-width": `${paneWidth}px` } as object}
        >
            {first === "thread" && second && <ThreadTakesCaret thread={second} />}
            <main className={css.room}>
                <RoomHeader room={room} pane={pane} />
                <div className={css.messages} data-region={isForum ? undefined : "messages"}>
                    {failure ? (
                        <Failed refusal={failure} onRetry={() => void client.timelines.enter(room)} />
                    ) : isForum ? (
                        <Boundary key={restores}>
                            <ForumPage room={room} path={path} />
                        </Boundary>
                    ) : isNew ? (
                        <Boundary>
                            <FirstSteps community={community} />
                        </Boundary>
                    ) : (
                        <Boundary key={restores}>
                            <MessageList room={room} target={seq} hasPane={!!pane} />
                        </Boundary>
                    )}
                </div>
                {!failure && !isForum && (
                    <div id="composer" data-region="composer">
                        {entry?.request && (
                            <Boundary instead={null}>
                                <RequestBar room={entry} />
                            </Boundary>
                        )}
                        <Boundary>
                            <Composer
                                room={room}
                                label={name ? text("composer.placeholder", { room: name }) : text("composer.label")}
                            />
                            <TypingLine room={room} />
                        </Boundary>
                    </div>
                )}
            </main>
            {pane && (
                <Boundary key={pane + restores}>
                    <SidePane room={room} path={path} />
                </Boundary>
            )}
        </div>
    );
}

/** Whether the room disappeared while open: it was deleted, or the reader was removed. */
function useIsGone(entry: RoomEntry | undefined): boolean {
    const wasThere = useRef(false);
    if (entry) wasThere.current = true;
    return !entry && wasThere.current;
}

/** Subscribes to a boolean, so that the page does not render for every message. */
function useIsEmpty(room: RoomId): boolean {
    const timeline = client.state.timelines.of(room);
    return useSyncExternalStore(timeline.subscribe, () => {
        const { loaded, messages, outgoing } = timeline.get();
        return loaded && !messages.length && !outgoing.length;
    });
}

/** Redirects a thread's own URL to its parent room, with the thread in the side pane. */
function useThreadBesideItsRoom(room: RoomId, entry: RoomEntry | undefined, seq: Seq | null): void {
    const isKnown = entry !== undefined;
    const parent = entry?.parent?.room;
    useEffect(() => {
        if (parent) navigate(routes.thread(parent, room, seq), { replace: true });
        // The session usually includes the room, which saves a lookup.
        else if (!isKnown) void client.ready().then(() => client.state.rooms.get().get(room) ?? client.findRoom(room));
    }, [isKnown, parent, room, seq]);
}

/** Focuses the field of any thread that opens. Rendered first, so that it runs before the room's composer. */
function ThreadTakesCaret({ thread }: { thread: RoomId }) {
    useLayoutEffect(() => {
        // It may have been opened only to be read, so a phone's keyboard stays down.
        if (tempField.get()?.place !== thread) awaitThreadField(thread).area.inputMode = "none";
        return () => dropTempField(thread);
    }, [thread]);
    return null;
}
