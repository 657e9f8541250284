/** The body of a forum's page: the list of posts, and beside it or in its place the post that the URL names. */

import type { RoomId } from "@hubbub/sdk";
import { useEffect } from "react";
import { navigate } from "wouter/use-browser-location";
import { MessageList } from "@/features/messages/message-list.tsx";
import { PostPage } from "@/features/messages/post-page.tsx";
import { TypingLine } from "@/features/messages/typing-line.tsx";
import { useMessage } from "@/features/messages/use-message.ts";
import { Forum } from "@/features/threads/forum.tsx";
import { NewPost } from "@/features/threads/new-post.tsx";
import { routes } from "@/lib/routes.ts";
import { seqOf } from "@/lib/seq-of.ts";
import { text } from "@/lib/text/text.ts";
import { Composer } from "@/parts/composer/composer.tsx";
import { useRoomDetails } from "@/parts/room/use-room-details.ts";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./room-page-forum.module.css";

export default function ForumPage({ room, path: [first, second, third] }: { room: RoomId; path: readonly string[] }) {
    const details = useRoomDetails(room);
    const isSearch = first === "search";
    const thread = first === "thread" || (isSearch && third) ? second : undefined;
    // Links and search results name a question as a message of the forum.
    const seq = thread ? null : seqOf(isSearch ? second : first);
    const message = useMessage(room, seq ?? undefined);
    const post = thread ?? message?.thread?.room;
    useEffect(() => {
        if (seq && post && !isSearch) navigate(routes.thread(room, post), { replace: true });
    }, [room, seq, post, isSearch]);

    if (seq && !post) {
        if (message === undefined) return <Loading />;
        return (
            <div id="composer" className={css.plain} data-region="messages">
                <MessageList room={room} target={seq} />
                <Composer room={room} label={text("composer.label")} />
                <TypingLine room={room} />
            </div>
        );
    }
    const open = first === "new" ? first : post;
    const back = isSearch ? routes.pane(room, "search") + location.search : routes.room(room);
    return (
        <div className={css.page}>
            <Forum room={room} details={details.value} open={open} />
            {open && (
                <div id="composer" className={css.open} data-region="pane">
                    {post ? (
                        // The key also reopens a post at its top when a search result names its question.
                        <PostPage
                            key={`${post} ${isSearch && seq}`}
                            forum={room}
                            thread={post}
                            target={seqOf(third)}
                            back={back}
                        />
                    ) : details.value ? (
                        <NewPost forum={details.value} />
                    ) : details.refusal ? (
                        <Failed refusal={details.refusal} onRetry={details.reload} />
                    ) : (
                        <Loading />
                    )}
                </div>
            )}
        </div>
    );
}
