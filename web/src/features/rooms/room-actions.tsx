import type { RoomId } from "@hubbub/sdk";
import { MessagesSquare, Pin, Search, Users } from "lucide-react";
import { useLocation } from "wouter";
import { goUp } from "@/lib/back-navigation.ts";
import { useAccess } from "@/lib/client.ts";
import { useIsPhone } from "@/lib/media.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { openSearch } from "@/parts/search/open-search.ts";
import { withoutSearch } from "@/parts/search/search-url.ts";
import { IconButton } from "@/ui/button.tsx";
import { NotificationMenu } from "./notification-menu.tsx";
import { PublishedMark } from "./published-mark.tsx";
import css from "./room-actions.module.css";
import { hasThreadList, RoomMenu } from "./room-menu.tsx";

/** The header's buttons for a room's panes and menus. */
export function RoomActions({ room: id, pane }: { room: RoomId; pane: string | undefined }) {
    const room = useRoomMetadata(id);
    const access = useAccess(id);
    const [path, navigate] = useLocation();
    const isPhone = useIsPhone();
    const toggle = (name: string) => (pane === name ? goUp(routes.room(id)) : navigate(routes.pane(id, name)));
    const members = access ? `${text("rooms.members")} (${access.members})` : text("rooms.members");
    if (!room) return null;
    return (
        <>
            <PublishedMark room={room} />
            {!isPhone && hasThreadList(room) && (
                <IconButton
                    label={text("threads.all")}
                    icon={<MessagesSquare size={18} />}
                    pressed={pane === "threads"}
                    onClick={() => toggle("threads")}
                />
            )}
            <IconButton
                label={text("rooms.pins")}
                icon={<Pin size={18} />}
                pressed={pane === "pins"}
                onClick={() => toggle("pins")}
            />
            <NotificationMenu room={room} />
            {room.kind !== "dm" && (
                <IconButton
                    label={members}
                    icon={<Users size={18} />}
                    pressed={pane === "members"}
                    onClick={() => toggle("members")}
                />
            )}
            {/* On a phone, this is in the room's menu. */}
            {!isPhone && (
                <button
                    type="button"
                    className={css.search}
                    aria-label={text("rooms.search")}
                    aria-pressed={pane === "search"}
                    onClick={() => (pane === "search" ? goUp(withoutSearch(path)) : openSearch())}
                >
                    <Search size={18} aria-hidden="true" />
                    <span>{text("rooms.search")}</span>
                </button>
            )}
            <RoomMenu room={room} />
        </>
    );
}
