/** Changes notification levels on the server and follows them there. `lib/notification-levels.ts` reads them. */

import { asRefusal, NotificationLevels, type RoomId } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { LEVELS_COPY, type Level, type Levels, LOCAL_LEVELS, levelOf } from "@/lib/notification-levels.ts";
import { load, save } from "@/lib/storage.ts";
import { text } from "@/lib/text/text.ts";
import { toast } from "@/ui/toasts.tsx";

/** Refusals after which another upload would fail too. */
const PERMANENT_CODES = ["bad_request", "forbidden", "not_found", "not_member"];

const levels = new NotificationLevels(client);
const { notificationLevels, rooms } = client.state;

/** Sets the level of a room, thread or community, for `seconds` or permanently. */
export function setLevel(room: RoomId, level: Level, seconds?: number): void {
    const { [room]: _, ...others } = notificationLevels.get();
    const until = seconds ? new Date(client.serverNow() + seconds * 1_000).toISOString() : undefined;
    levels.set(room, level === levelOf(room, others) ? null : level, until).then(
        () => dropLocal(room),
        (error) => toast(`${text("notifications.notSaved")} ${errorMessage(asRefusal(error))}`),
    );
}

/** Returns a function that stops following. */
export function followLevels(): () => void {
    const saveCopy = () => save(LEVELS_COPY, notificationLevels.get());
    const stopCopying = notificationLevels.subscribe(saveCopy);
    const stopFollowing = levels.follow(() => {
        uploadLocal();
        saveCopy();
    });
    return () => {
        stopCopying();
        stopFollowing();
    };
}

/** Uploads the levels that an earlier release stored in this browser, except where the server already has one. */
function uploadLocal(): void {
    for (const [room, level] of Object.entries(load<Levels>(LOCAL_LEVELS, {}))) {
        // It may be a room of another account that uses this browser.
        if (!rooms.get().has(room)) continue;
        const uploaded = notificationLevels.get()[room] ? Promise.resolve() : levels.set(room, level);
        uploaded.then(
            () => dropLocal(room),
            (error) => PERMANENT_CODES.includes(asRefusal(error).code) && dropLocal(room),
        );
    }
}

function dropLocal(room: RoomId): void {
    const { [room]: _, ...others } = load<Levels>(LOCAL_LEVELS, {});
    save(LOCAL_LEVELS, Object.keys(others).length ? others : null);
}
