import { isConversation, type RoomEntry } from "@hubbub/sdk";
import { Inbox, MessageCircle, MessagesSquare } from "lucide-react";
import type { ReactNode } from "react";
import { Link, useLocation } from "wouter";
import { useValue } from "@/lib/client.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { useIsPhone } from "@/lib/media.ts";
import { useLevels } from "@/lib/notification-levels.ts";
import { roomMarks } from "@/lib/room-marks.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import css from "./inbox-links.module.css";
import { unreadRooms } from "./unread-rooms.ts";

/** The fixed entries above the rooms. On a phone they include the conversations, which the rooms push off the screen. */
export default function InboxLinks() {
    const [path] = useLocation();
    const unread = unreadRooms(useListedRooms().values(), useLevels(), useValue(roomMarks));
    const threads = routes.inbox("threads");
    return (
        <div className={css.links}>
            <Entry
                href={routes.inbox()}
                icon={<Inbox size={18} />}
                name={text("inbox.title")}
                unread={unread}
                isOpen={path.startsWith(routes.inbox()) && path !== threads}
            />
            <Entry
                href={threads}
                icon={<MessagesSquare size={18} />}
                name={text("inbox.threads")}
                unread={unread.filter(({ parent }) => parent)}
                isOpen={path === threads}
            />
            {useIsPhone() && (
                <Entry
                    href={routes.direct}
                    icon={<MessageCircle size={18} />}
                    name={text("inbox.direct")}
                    unread={unread.filter(isConversation)}
                    isOpen={path === routes.direct}
                />
            )}
        </div>
    );
}

interface EntryProps {
    href: string;
    icon: ReactNode;
    name: string;
    unread: readonly RoomEntry[];
    isOpen: boolean;
}

/** Its badge counts the unread rooms, and is coloured if one of them addresses the reader. */
function Entry({ href, icon, name, unread, isOpen }: EntryProps) {
    const count = unread.length;
    const mentions = unread.reduce((sum, room) => sum + room.mentions, 0);
    const label = [
        name,
        count && text("inbox.unreadCount", { count }),
        mentions && text("rooms.mentions", { count: mentions }),
    ];
    return (
        <Link href={href} aria-label={label.filter(Boolean).join(", ")} aria-current={isOpen ? "page" : undefined}>
            {icon}
            <span>{name}</span>{" "}
            {count > 0 && (
                <b data-personal={mentions > 0 || unread.some(isConversation) || undefined}>
                    {count > 99 ? "99+" : count}
                </b>
            )}
        </Link>
    );
}
