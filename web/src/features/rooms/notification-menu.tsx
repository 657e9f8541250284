import { isConversation, type RoomEntry } from "@hubbub/sdk";
import { Bell, BellOff, BellRing } from "lucide-react";
import { levelOf, useLevels } from "@/lib/notification-levels.ts";
import { usePreferences } from "@/lib/preferences.ts";
import { text } from "@/lib/text/text.ts";
import { allowNotifications, canNotify } from "@/parts/room/allow-notifications.ts";
import { levelItems, nameOfLevel } from "@/parts/room/level-items.ts";
import { IconButton } from "@/ui/button.tsx";
import { Menu } from "@/ui/menu.tsx";

const ICONS = { all: BellRing, mentions: Bell, none: BellOff };

/** Chooses a room's notification level. */
export function NotificationMenu({ room }: { room: RoomEntry }) {
    const level = levelOf(room.id, useLevels());
    const { notify } = usePreferences();
    const Icon = ICONS[level];
    const offer = { label: text("rooms.notify.browser"), run: () => void allowNotifications() };
    return (
        <Menu
            label={text("rooms.notifications")}
            // Evaluated on opening, because reading the permission from the browser is slow.
            items={() => [
                ...levelItems(room.id, isConversation(room)),
                ...(canNotify() && !notify ? [null, offer] : []),
            ]}
            trigger={(props) => (
                <IconButton
                    label={`${text("rooms.notifications")}: ${nameOfLevel(level, isConversation(room))}`}
                    icon={<Icon size={18} />}
                    {...props}
                />
            )}
        />
    );
}
