/** Readable labels for filters and their values. */

import { isConversation, type User } from "@hubbub/sdk";
import {
    AtSign,
    CalendarDays,
    CodeXml,
    Film,
    Image,
    Link2,
    MessagesSquare,
    Paperclip,
    Pin,
    Reply,
    SmilePlus,
    UserRound,
} from "lucide-react";
import type { ReactNode } from "react";
import { client, nameAt } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { RoomIcon } from "@/parts/room/room-icon.tsx";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { roomOf } from "@/parts/search/room-filter.ts";
import type { Filter, Operator } from "@/parts/search/search-text.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { labelOfTime } from "./dates.ts";

export const ATTRIBUTES = {
    has: ["link", "code", "reaction", "file", "image", "video"],
    is: ["pinned", "thread", "reply"],
} as const;

const ICONS = {
    link: Link2,
    code: CodeXml,
    reaction: SmilePlus,
    file: Paperclip,
    image: Image,
    video: Film,
    pinned: Pin,
    thread: MessagesSquare,
    reply: Reply,
};
type Attribute = keyof typeof ICONS;
/** The icons of filters without a value. */
const OPERATOR_ICONS: Partial<Record<Operator, typeof Link2>> = { has: Link2, is: Pin };

const isAttribute = (value: string): value is Attribute => Object.hasOwn(ICONS, value);

/** Finds a user by username. */
export function userCalled(name: string): User | undefined {
    const username = name.toLowerCase();
    if (username === "me") return client.state.me.get() ?? undefined;
    for (const id of client.state.users.keys()) {
        const user = client.state.users.get(id);
        if (user?.name === username) return user;
    }
    return undefined;
}

export function labelOfValue({ operator, value }: Filter): string {
    const known = value.toLowerCase();
    switch (operator) {
        case "from":
        case "mentions":
            if (known === "me") return text("search.me");
            return known === "everyone" ? text("search.everyone") : (nameAt(userCalled(value)) ?? value);
        case "in":
            return nameOfRoom(roomOf(value)) || value;
        case "has":
        case "is":
            return isAttribute(known) ? text(`search.value.${known}`) : value;
        default:
            return labelOfTime(value);
    }
}

export function iconOf(operator: Operator, value: string, size: 16 | 18 = 16): ReactNode {
    const known = value.toLowerCase();
    if (operator === "from") {
        const user = userCalled(value);
        return user ? (
            <Avatar id={user.id} name={nameAt(user)} size={size === 18 ? 24 : 16} />
        ) : (
            <UserRound size={size} />
        );
    }
    if (operator === "mentions") return <AtSign size={size} />;
    if (operator === "in") {
        const room = roomOf(value);
        if (!room) return <MessagesSquare size={size} />;
        const isSmall = size === 16 && isConversation(room);
        return isSmall ? (
            <Avatar id={room.people[0] ?? room.id} name={room.name} size={16} />
        ) : (
            <RoomIcon room={room} size={size} />
        );
    }
    const Icon = isAttribute(known) ? ICONS[known] : (OPERATOR_ICONS[operator] ?? CalendarDays);
    return <Icon size={size} />;
}

interface FilterLabelProps {
    filter: Filter;
}

/** A label such as `from: Ana Ferreira`, with an avatar. */
export function FilterLabel({ filter }: FilterLabelProps) {
    const { operator, value, isExcluded } = filter;
    return (
        <>
            <span aria-hidden="true">{iconOf(operator, value)}</span>
            <span>
                <i dir="ltr">
                    {isExcluded && "-"}
                    {operator}:
                </i>{" "}
                <bdi>{labelOfValue(filter)}</bdi>
            </span>
        </>
    );
}
