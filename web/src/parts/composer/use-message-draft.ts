import type { RoomId } from "@hubbub/sdk";
import { useCallback, useEffect } from "react";
import { client } from "@/lib/client.ts";
import { draftSync } from "./draft-sync.ts";
import { useWriting, type Writing } from "./use-writing.ts";

/** The message being written to a room. It survives room changes and reloads. */
export function useMessageDraft(room: RoomId): Writing {
    const draft = client.drafts.of(room);
    const save = useCallback(
        (text: string) => {
            // Saving an unchanged draft would echo it to the tab that it came from.
            if (text !== draft.get()) client.drafts.set(room, text);
        },
        [draft, room],
    );
    const writing = useWriting(draft.get(), save);
    const { current, put } = writing;
    useEffect(() => {
        // The draft also changes from outside: restored from storage, edited elsewhere, or an unsent message recalled.
        const follow = () => {
            if (draft.get() !== current()) put(draft.get());
        };
        follow();
        return draft.subscribe(follow);
    }, [draft, current, put]);
    useEffect(() => () => draftSync.flush(room), [room]);
    return writing;
}
