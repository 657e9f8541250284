import type { Message, RoomId, Seq } from "@hubbub/sdk";
import { createContext } from "react";
import { text } from "@/lib/text/text.ts";

export interface Post {
    forum: RoomId;
    /** The accepted reply. */
    answer: Seq | undefined;
    /** The reader asked the question, and it is not solved yet. */
    awaitsReader: boolean;
    /** Null if the reader may not choose the answer. */
    accept: ((answer: Seq | null) => void) | null;
}

/** The forum post that a list of messages belongs to, for its rows and menus. */
export const OpenPost = createContext<Post | null>(null);

/** Accepts a reply as the answer, or withdraws that. Null where the reader can do neither. */
export function acceptAction(post: Post | null, { room, seq, deleted }: Message) {
    if (!post?.accept || room === post.forum || deleted) return null;
    const isAnswer = post.answer === seq;
    return {
        label: text(isAnswer ? "forum.unaccept" : "forum.accept"),
        run: () => post.accept?.(isAnswer ? null : seq),
    };
}
