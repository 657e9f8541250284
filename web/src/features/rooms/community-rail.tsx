import { MessageCircle } from "lucide-react";
import { type ReactNode, useMemo } from "react";
import { Link } from "wouter";
import { useCommunities, useMe } from "@/lib/client.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { useLevels } from "@/lib/notification-levels.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { AvatarPicture, hueOf, initialsOf } from "@/ui/avatar.tsx";
import { AddMenu } from "./add-menu.tsx";
import { DIRECT, useChosen } from "./chosen-community.ts";
import css from "./community-rail.module.css";
import { MentionsBelow } from "./mentions-below.tsx";
import { type News, newsOf } from "./news.ts";
import { OperatorButton } from "./operator-button.tsx";

/** One tile for each community, and one for direct messages. */
export function CommunityRail() {
    const communities = useCommunities();
    const rooms = useListedRooms();
    const levels = useLevels();
    const chosen = useChosen();
    const me = useMe();
    const news = useMemo(() => newsOf(rooms.values(), levels), [rooms, levels]);
    const isOperator = me !== null && "owner" in me && me.owner;
    return (
        <nav className={css.rail} data-region="communities" aria-label={text("rooms.communities")}>
            <ul>
                <Tile
                    href={routes.direct}
                    name={text("rooms.direct")}
                    isChosen={chosen === DIRECT}
                    news={news.get(DIRECT)}
                >
                    <span className={css.direct}>
                        <MessageCircle size={20} />
                    </span>
                </Tile>
                <li className={css.line} aria-hidden="true" />
                {[...communities.values()].map(({ id, name, avatar }) => (
                    <Tile key={id} href={routes.community(id)} name={name} isChosen={chosen === id} news={news.get(id)}>
                        <span className={css.initials} style={{ "--hue": hueOf(id) } as object} aria-hidden="true">
                            {initialsOf(name)}
                            <AvatarPicture file={avatar} />
                        </span>
                    </Tile>
                ))}
                <li>
                    <AddMenu className={css.plain ?? ""} />
                </li>
            </ul>
            <MentionsBelow />
            {isOperator && <OperatorButton className={css.plain ?? ""} />}
        </nav>
    );
}

interface TileProps {
    href: string;
    name: string;
    isChosen: boolean;
    news: News | undefined;
    children: ReactNode;
}

function Tile({ href, name, isChosen, news, children }: TileProps) {
    const { mentions = 0, isUnread = false } = news ?? {};
    const key = href === routes.direct ? "rooms.conversations" : "rooms.mentions";
    return (
        <li
            className={css.tile}
            data-chosen={isChosen || undefined}
            data-unread={isUnread || undefined}
            data-mentions={mentions || undefined}
        >
            <Link href={href} aria-current={isChosen || undefined} data-tip={name} data-tip-side="beside">
                {children}
                <span className="visually-hidden">
                    {name}
                    {isUnread && !mentions && `, ${text("rooms.unread")}`}
                    {mentions > 0 && `, ${text(key, { count: mentions })}`}
                </span>
                {mentions > 0 && (
                    <span className={css.badge} aria-hidden="true">
                        {mentions > 99 ? "99+" : mentions}
                    </span>
                )}
            </Link>
        </li>
    );
}
