import type { RoomId, SearchAnswer, UserId } from "@hubbub/sdk";
import { type KeyboardEvent, type ReactNode, useState } from "react";
import { useRooms, useUser } from "@/lib/client.ts";
import { numberOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { Name } from "@/parts/person/person-name.tsx";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { inRoom } from "@/parts/search/room-filter.ts";
import type { Filter, Query } from "@/parts/search/search-text.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { logicalKey } from "@/ui/logical-key.ts";
import { iconOf } from "./filter-label.tsx";
import css from "./summary.module.css";

const SHOWN_MAX = 6;

interface FacetsProps {
    counts: NonNullable<SearchAnswer["counts"]>;
    query: Query;
    onNarrow: (filter: Filter) => void;
}

/** The rooms and people with the most results. Choosing one narrows the search. */
export function Facets({ counts, query, onNarrow }: FacetsProps) {
    const known = useRooms();
    const [at, setAt] = useState(0);
    const isOpen = (operator: Filter["operator"]) =>
        !query.filters.some((filter) => filter.operator === operator && !filter.isExcluded);
    const rooms = isOpen("in") && counts.rooms.length > 1 ? counts.rooms.filter(({ room }) => known.has(room)) : [];
    const authors = isOpen("from") && counts.authors.length > 1 ? counts.authors : [];
    const shown = [...rooms.slice(0, SHOWN_MAX), ...authors.slice(0, SHOWN_MAX)];
    if (!shown.length) return null;

    const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
        const step = { ArrowRight: 1, ArrowLeft: -1 }[logicalKey(event.key)];
        if (!step) return;
        const next = Math.max(0, Math.min(shown.length - 1, at + step));
        event.preventDefault();
        setAt(next);
        event.currentTarget.querySelectorAll("button")[next]?.focus();
    };
    return (
        <div role="toolbar" aria-label={text("search.narrow")} className={css.narrow} onKeyDown={onKeyDown}>
            {shown.map((counted, index) => {
                const common = { count: counted.count, tabIndex: index === at ? 0 : -1, onNarrow };
                return "room" in counted ? (
                    <RoomCount key={counted.room} id={counted.room} {...common} />
                ) : (
                    <AuthorCount key={counted.user} id={counted.user} {...common} />
                );
            })}
        </div>
    );
}

interface CountProps {
    count: number;
    tabIndex: number;
    onNarrow: (filter: Filter) => void;
}

function RoomCount({ id, onNarrow, ...rest }: CountProps & { id: RoomId }) {
    const room = useRooms().get(id);
    if (!room) return null;
    return (
        <Count {...rest} icon={iconOf("in", id)} onClick={() => onNarrow(inRoom(room))}>
            {nameOfRoom(room).replace(/^#/, "")}
        </Count>
    );
}

function AuthorCount({ id, onNarrow, ...rest }: CountProps & { id: UserId }) {
    const user = useUser(id);
    const filter = { operator: "from", value: user?.name ?? id, isExcluded: false } as const;
    return (
        <Count
            {...rest}
            icon={<Avatar id={id} name={user?.display ?? ""} size={16} />}
            onClick={() => onNarrow(filter)}
        >
            <Name name={user?.display} />
        </Count>
    );
}

interface CountButtonProps {
    icon: ReactNode;
    count: number;
    tabIndex: number;
    onClick: () => void;
    children: ReactNode;
}

function Count({ icon, count, children, ...rest }: CountButtonProps) {
    return (
        <button type="button" {...rest}>
            <span aria-hidden="true">{icon}</span>
            <span>{children}</span> <small>{numberOf(count)}</small>
        </button>
    );
}
