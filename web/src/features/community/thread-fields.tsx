/** A room's settings for its threads, as part of the room's form. */

import type { RoomId, UpdateRoom } from "@hubbub/sdk";
import { DAY, durationOf, HOUR } from "@/lib/duration.ts";
import { text } from "@/lib/text/text.ts";
import type { FormErrors, Values } from "@/lib/use-form.ts";
import { useRoomDetails } from "@/parts/room/use-room-details.ts";
import { Field, Select } from "@/ui/field.tsx";
import { Switch } from "@/ui/switch.tsx";

const IDLE = [HOUR, DAY, 3 * DAY, 7 * DAY, 30 * DAY];

export function ThreadFields({ room: id, errors }: { room: RoomId; errors: FormErrors }) {
    const room = useRoomDetails(id).value;
    if (!room) return null;
    const idle = room.auto_archive_s ?? 7 * DAY;
    return room.kind === "forum" ? (
        <>
            <Field
                name="tags"
                label={text("forum.tags")}
                hint={text("forum.tagsHint")}
                error={errors.tags}
                defaultValue={room.tags?.join(", ") ?? ""}
                autoComplete="off"
            />
            <Switch name="require_tag" label={text("forum.requireTag")} defaultChecked={room.require_tag ?? false} />
        </>
    ) : (
        <Select name="idle" label={text("threads.autoArchive")} hint={text("threads.autoArchiveHint")} defaultValue="">
            {[...new Set([...IDLE, 0, idle])].map((seconds) => (
                <option key={seconds} value={seconds === idle ? "" : seconds}>
                    {seconds ? durationOf(seconds) : text("room.off")}
                </option>
            ))}
        </Select>
    );
}

/** The update for these fields; empty if they have not loaded. */
export function threadChanges({ tags, require_tag, idle }: Values): UpdateRoom {
    if (tags === undefined) return idle ? { auto_archive_s: Number(idle) } : {};
    return {
        tags: tags
            .split(",")
            .map((tag) => tag.trim())
            .filter(Boolean),
        require_tag: require_tag === "on",
    };
}
