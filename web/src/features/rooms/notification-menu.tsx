import { isConversation, type RoomEntry } from "@hubbub/sdk";
import { Bell, BellOff, BellRing } from "lucide-react";
import { type Level, levelOf, useLevels } from "@/lib/notification-levels.ts";
import { usePreferences } from "@/lib/preferences.ts";
import { text } from "@/lib/text/text.ts";
import { allowNotifications, canNotify } from "@/parts/room/allow-notifications.ts";
import { setLevel } from "@/parts/room/sync-levels.ts";
import { IconButton } from "@/ui/button.tsx";
import { Menu } from "@/ui/menu.tsx";

const ICONS = { all: BellRing, mentions: Bell, none: BellOff };

/** Chooses a room's notification level. */
export function NotificationMenu({ room }: { room: RoomEntry }) {
    const level = levelOf(room.id, useLevels());
    const { notify } = usePreferences();
    // Every message in a conversation notifies by default, so it has only two levels.
    const levels: Level[] = isConversation(room) ? ["mentions", "none"] : ["all", "mentions", "none"];
    const nameOf = (one: Level) => text(`rooms.notify.${one === "mentions" && isConversation(room) ? "all" : one}`);
    const Icon = ICONS[level];
    const choices = levels.map((one) => ({
        label: nameOf(one),
        checked: one === level,
        run: () => setLevel(room.id, one),
    }));
    const offer = { label: text("rooms.notify.browser"), run: () => void allowNotifications() };
    return (
        <Menu
            label={text("rooms.notifications")}
            // Evaluated on opening, because reading the permission from the browser is slow.
            items={() => (canNotify() && !notify ? [...choices, null, offer] : choices)}
            trigger={(props) => (
                <IconButton
                    label={`${text("rooms.notifications")}: ${nameOf(level)}`}
                    icon={<Icon size={18} />}
                    {...props}
                />
            )}
        />
    );
}
