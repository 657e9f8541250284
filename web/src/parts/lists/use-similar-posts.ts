import { type ListedThread, listSimilarPosts, type RoomId } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { client } from "@/lib/client.ts";

const DEBOUNCE_MS = 300;
/** Two characters are a word in Chinese. */
const TITLE_MIN = 2;

/** Posts that resemble a title being typed. The last ones stay until the next arrive; a failure shows none. */
export function useSimilarPosts(forum: RoomId, title: string): readonly ListedThread[] {
    const [posts, setPosts] = useState<readonly ListedThread[]>([]);
    useEffect(() => {
        if (title.length < TITLE_MIN) return setPosts([]);
        const request = new AbortController();
        const { signal } = request;
        const timer = setTimeout(async () => {
            const page = await listSimilarPosts(client.api, forum, title, { signal }).catch(() => null);
            if (!signal.aborted) setPosts(page?.items ?? []);
        }, DEBOUNCE_MS);
        return () => {
            clearTimeout(timer);
            request.abort();
        };
    }, [forum, title]);
    return posts;
}
