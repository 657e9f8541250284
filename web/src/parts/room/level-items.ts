/** The menu items that choose a notification level. */

import type { RoomId } from "@hubbub/sdk";
import { DAY, durationOf, HOUR } from "@/lib/duration.ts";
import type { Level } from "@/lib/notification-levels.ts";
import { levelOf } from "@/lib/notification-levels.ts";
import { text } from "@/lib/text/text.ts";
import type { MenuItem } from "@/ui/menu.tsx";
import { setLevel } from "./sync-levels.ts";

/** The name of a level. Every message in a conversation notifies by default. */
export const nameOfLevel = (level: Level, isDirect: boolean): string =>
    text(`rooms.notify.${level === "mentions" && isDirect ? "all" : level}`);

/** For a room, a thread or a community. Among other items they need a `heading`. */
export function levelItems(id: RoomId, isDirect = false, heading?: string): (MenuItem | null)[] {
    const [levels, chosen]: [Level[], Level] = [
        isDirect ? ["mentions", "none"] : ["all", "mentions", "none"],
        levelOf(id),
    ];
    const choices = levels.map((level) => ({
        label: nameOfLevel(level, isDirect),
        heading,
        checked: level === chosen,
        run: () => setLevel(id, level),
    }));
    const pauses = [HOUR, DAY].map((seconds) => ({
        label: text("rooms.muteFor", { time: durationOf(seconds) }),
        run: () => setLevel(id, "none", seconds),
    }));
    return chosen === "none" ? choices : [...choices, null, ...pauses];
}
