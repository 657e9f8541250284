import type { Message, RoomId } from "@hubbub/sdk";
import { useEffect } from "react";
import { client, useValue } from "@/lib/client.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { dropTempField, tempField } from "@/lib/temp-field.ts";
import { text } from "@/lib/text/text.ts";
import { useReadOnlyReason } from "@/parts/composer/use-read-only-reason.ts";
import { useRoomDetails } from "@/parts/room/use-room-details.ts";

/** Follows a thread while it is shown, and reads its details. If it takes no replies, its list gets the focus. */
export function useOpenThread(thread: RoomId) {
    useEffect(() => client.timelines.open(thread), [thread]);
    const details = useRoomDetails(thread);
    const known = useRoomMetadata(thread) ?? details.value;
    const refusal = useValue(client.state.failures.of(thread)) ?? (known ? null : details.refusal);
    const isClosed = useReadOnlyReason(thread) !== null || refusal !== null;
    const awaited = useValue(tempField);
    useEffect(() => {
        if (!isClosed) return;
        dropTempField(thread);
        if (document.activeElement === document.body)
            document.querySelector<HTMLElement>(`[data-list="${thread}"]`)?.focus();
    }, [thread, isClosed, awaited]);
    const retry = () => {
        void details.reload();
        void client.timelines.enter(thread);
    };
    return { details, parent: known?.parent, title: known?.name ?? "", refusal, retry };
}

/** "3 replies". The loaded ones are counted, since the summary on the root message lags behind. */
export function useReplyCount(thread: RoomId, root: Message | null | undefined): string {
    const { messages, moreBefore, moreAfter } = useValue(client.state.timelines.of(thread));
    const loaded = messages.filter((reply) => !reply.deleted).length;
    const count = moreBefore || moreAfter ? Math.max(loaded, root?.thread?.replies ?? 0) : loaded;
    return count ? text("messages.replies", { count }) : text("messages.noReplies");
}
