import type { RoomId } from "@hubbub/sdk";
import { Link } from "wouter";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { ThreadLabels } from "@/parts/lists/thread-labels.tsx";
import { useSimilarPosts } from "@/parts/lists/use-similar-posts.ts";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import css from "./new-post.module.css";

/** Earlier posts that may already answer the one being written. */
export function SimilarPosts({ forum, title }: { forum: RoomId; title: string }) {
    const posts = useSimilarPosts(forum, title);
    return (
        <div className={posts.length ? css.similar : undefined}>
            <p role="status">{posts.length > 0 && text("forum.similar", { count: posts.length })}</p>
            <ul>
                {posts.map(({ room, message }) => (
                    <li key={room.id}>
                        <Link href={routes.thread(forum, room.id)}>
                            <bdi>
                                <EmojiText text={room.name} />
                            </bdi>
                            <ThreadLabels room={{ solved: !!room.solved }} />
                            <small>{text("messages.replies", { count: message?.thread?.replies ?? 0 })}</small>
                        </Link>
                    </li>
                ))}
            </ul>
        </div>
    );
}
