import { isUnread, type RoomEntry } from "@hubbub/sdk";
import { Pen } from "lucide-react";
import { memo, useSyncExternalStore } from "react";
import { Link } from "wouter";
import { client, useUser } from "@/lib/client.ts";
import { useThreadMentions } from "@/lib/listed-rooms.ts";
import type { Level } from "@/lib/notification-levels.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/core.ts";
import { Name } from "@/parts/person/person-name.tsx";
import { RoomIcon } from "@/parts/room/room-icon.tsx";
import css from "./room-link.module.css";
import { TruncatedName } from "./truncated-name.tsx";

interface RoomLinkProps {
    room: RoomEntry;
    isOpen: boolean;
    /** The person has marked it as unread. */
    isMarked?: boolean;
    level: Level;
    /** Another conversation in the list has the same name. */
    hasNamesake: boolean;
}

/** A room in the list: bold when unread, with a count of mentions. */
export const RoomLink = memo(function RoomLink({ room, isOpen, isMarked, level, hasNamesake }: RoomLinkProps) {
    const isMuted = level === "none" && !isMarked;
    const isNews = (isUnread(room) && !isOpen) || !!isMarked;
    const parent = room.kind === "thread" ? room.parent : null;
    const inThreads = useThreadMentions(room.id);
    const mentions = (isNews ? room.mentions : 0) + (parent ? 0 : inThreads);
    const draft = client.drafts.of(room.id);
    const hasDraft = useSyncExternalStore(draft.subscribe, () => !isOpen && !!draft.get());
    return (
        <li className={css.item}>
            <Link
                href={parent ? routes.thread(parent.room, room.id) : routes.room(room.id)}
                className={css.room ?? ""}
                aria-current={isOpen ? "page" : undefined}
                data-unread={(isNews && !isMuted) || undefined}
                data-tip-side="beside"
                data-muted={isMuted || undefined}
            >
                <span className={css.icon}>
                    <RoomIcon room={room} />
                </span>
                <TruncatedName name={room.name} isBold={isNews}>
                    <Name name={room.name} />
                    {hasNamesake && <Handle id={room.people[0] ?? ""} />}
                </TruncatedName>
                {hasDraft && <Pen size={14} role="img" aria-label={text("rooms.draft")} />}
                {isMuted && <span className="visually-hidden">, {text("rooms.muted")}</span>}
                {mentions > 0 ? (
                    <span className={css.badge}>
                        <span aria-hidden="true">{mentions > 99 ? "99+" : mentions}</span>
                        <span className="visually-hidden">, {text("rooms.mentions", { count: mentions })}</span>
                    </span>
                ) : (
                    isNews &&
                    !isMuted && (
                        <span className={css.dot}>
                            <span className="visually-hidden">, {text("rooms.unread")}</span>
                        </span>
                    )
                )}
            </Link>
        </li>
    );
});

const Handle = ({ id }: { id: string }) => <small> @{useUser(id)?.name}</small>;
