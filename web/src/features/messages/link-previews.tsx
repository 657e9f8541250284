import type { LinkPreview, RoomId, TimelineMessage } from "@hubbub/sdk";
import { linkPreviews, readRoom } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { useReload } from "@/lib/on-change.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import css from "./link-previews.module.css";

const KEPT_MAX = 300;
/** Whether rooms have previews, so that their other messages ask nothing. */
const settings = new Map<RoomId, Promise<boolean>>();
/** Previews that were shown, so that a row that is drawn again has its height at once. */
const kept = new Map<string, LinkPreview[]>();

function hasPreviews(id: RoomId): Promise<boolean> {
    const asking =
        settings.get(id) ??
        readRoom(client.api, id).then((room) => (room.parent ? hasPreviews(room.parent.room) : !!room.link_previews));
    settings.set(id, asking);
    asking.catch(() => settings.delete(id));
    return asking;
}

export function LinkPreviews({ message: { room, seq, edited_at } }: { message: TimelineMessage }) {
    const key = `${room} ${seq} ${edited_at}`;
    const { value = kept.get(key), reload } = useLoaded(key, async () => {
        if (!(await hasPreviews(room))) return [];
        const previews = kept.get(key) ?? (await linkPreviews(client.api, room, seq)).items;
        if (kept.size >= KEPT_MAX) kept.clear();
        kept.set(key, previews);
        return previews;
    });
    useReload((push) => {
        const isChanged = push.ev === "room" && push.type === "room.updated";
        if (isChanged) settings.clear();
        return isChanged;
    }, reload);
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
