import type { LinkPreview, RoomId, TimelineMessage } from "@hubbub/sdk";
import { linkPreviews } from "@hubbub/sdk";
import { useSyncExternalStore } from "react";
import { client } from "@/lib/client.ts";
import { useReload } from "@/lib/on-change.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import css from "./link-previews.module.css";

const KEPT_MAX = 300;
/** Caches previews, so that a remounted row has its full height at once. */
const kept = new Map<string, LinkPreview[]>();

/** Whether a room has previews; a thread has them if its room does. */
function useHasPreviews(id: RoomId): boolean {
    const { rooms } = client.state;
    return useSyncExternalStore(rooms.subscribe, () => {
        // Most threads are not in the room list, and are shown beside their room.
        const room = rooms.get().get(id) ?? rooms.get().get(location.pathname.split("/")[2] ?? "");
        return !!(room?.parent ? rooms.get().get(room.parent.room) : room)?.linkPreviews;
    });
}

export function LinkPreviews({ message: { room, seq, edited_at } }: { message: TimelineMessage }) {
    const key = `${room} ${seq} ${edited_at}`;
    const isOn = useHasPreviews(room);
    const {
        value = isOn ? kept.get(key) : [],
        refusal,
        reload,
    } = useLoaded(`${key} ${isOn}`, async () => {
        if (!isOn) return [];
        const previews = kept.get(key) ?? (await linkPreviews(client.api, room, seq)).items;
        if (kept.size >= KEPT_MAX) kept.clear();
        kept.set(key, previews);
        return previews;
    });
    useReload(
        () => false,
        () => refusal && reload(),
    );
    return value?.map(({ url, site, title, description, image }) => (
        <a key={url} className={css.preview} href={url} target="_blank" rel="noopener noreferrer">
            <span>
                <small>{site}</small>
                <b dir="auto">{title}</b>
                <span dir="auto">{description}</span>
            </span>
            {image && <img src={image} alt="" />}
        </a>
    ));
}
