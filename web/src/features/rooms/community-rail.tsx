import { MessageCircle } from "lucide-react";
import { type ReactNode, useMemo } from "react";
import { Link } from "wouter";
import { useCommunities, useMe } from "@/lib/client.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { useLevels } from "@/lib/notification-levels.ts";
import { routes } from "@/lib/routes.ts";
import { soon } from "@/lib/soon.ts";
import { text } from "@/lib/text/core.ts";
import { moveByArrows } from "@/ui/arrow-keys.ts";
import { AvatarPicture, hueOf, initialsOf } from "@/ui/avatar.tsx";
import { Boundary } from "@/ui/boundary.tsx";
import { DIRECT, useChosen } from "./chosen-community.ts";
import css from "./community-rail.module.css";
import { type News, newsOf } from "./room-groups.ts";

const AddMenu = soon(() => import("./menus.ts").then((menus) => ({ default: menus.AddMenu })));
const MentionsBelow = soon(() => import("./menus.ts").then((menus) => ({ default: menus.MentionsBelow })));
const OperatorButton = soon(() => import("./menus.ts").then((menus) => ({ default: menus.OperatorButton })));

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
        <nav
            className={css.rail}
            data-region="communities"
            aria-label={text("rooms.communities")}
            onKeyDown={moveByArrows}
        >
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
                    <Boundary instead={<span className={css.plain} />}>
                        <AddMenu className={css.plain ?? ""} />
                    </Boundary>
                </li>
            </ul>
            <Boundary instead={null}>
                <MentionsBelow />
            </Boundary>
            {isOperator && (
                <Boundary instead={null}>
                    <OperatorButton className={css.plain ?? ""} />
                </Boundary>
            )}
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
