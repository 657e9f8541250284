import type { RoomId, UpdateRoom } from "@hubbub/sdk";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { useRoomDetails } from "@/parts/room/use-room-details.ts";
import { Switch } from "@/ui/switch.tsx";

/** Whether a room's links get previews, as part of the room's form. */
export function PreviewField({ room: id }: { room: RoomId }) {
    const room = useRoomDetails(id).value;
    if (!room) return null;
    return (
        <>
            <input type="hidden" name="previews_before" value={room.link_previews ? "on" : ""} />
            <Switch
                name="previews"
                label={text("previews.title")}
                hint={text("previews.hint")}
                defaultChecked={room.link_previews ?? false}
            />
        </>
    );
}

/** The update for this field; empty if it has not loaded. */
export const previewChanges = ({ previews = "", previews_before = "" }: Values): UpdateRoom =>
    previews === previews_before ? {} : { link_previews: previews === "on" };
