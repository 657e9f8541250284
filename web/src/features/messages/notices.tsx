/** Notices between messages: joins, departures, renames, pins and moves. */

import {
    type MovedMessage,
    Notices,
    type RoomId,
    type Seq,
    type Timeline,
    type Timestamp,
    type UserId,
} from "@hubbub/sdk";
import { Archive, CornerUpRight, type LucideIcon, Pencil, Pin, UserMinus, UserPlus } from "lucide-react";
import { type ReactNode, useEffect, useLayoutEffect, useMemo, useState } from "react";
import { Link } from "wouter";
import { client, useConnection, useValue } from "@/lib/client.ts";
import { isSameDay, momentOf, timeOf } from "@/lib/format.ts";
import { jumpTo } from "@/lib/jump.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { routes } from "@/lib/routes.ts";
import { language } from "@/lib/text/language.ts";
import { rich } from "@/lib/text/rich.tsx";
import { text } from "@/lib/text/text.ts";
import { PersonName } from "@/parts/person/person-name.tsx";
import { showPerson } from "@/parts/person/show-person.ts";
import { attempt } from "@/ui/attempt.ts";
import { type Entry, isMessage, timeOfEntry } from "./entries.ts";
import { followMove } from "./follow-move.ts";
import { linesOf, type NoticeLine } from "./notice-lines.ts";
import css from "./notices.module.css";
import { Separator } from "./separator.tsx";
import { usePlaceName } from "./use-place-name.ts";

/** How many rooms' notices are cached. */
const KEPT_MAX = 30;
/** How many people a line names; the rest are counted. */
const NAMED_MAX = 3;

const kept = new Map<RoomId, Notices>();
client.on("restored", () => kept.clear());

function noticesOf(room: RoomId): Notices {
    const notices = kept.get(room) ?? new Notices(client.api, room);
    kept.delete(room);
    kept.set(room, notices);
    for (const [old] of kept) if (kept.size > KEPT_MAX) kept.delete(old);
    return notices;
}

export interface Between {
    readonly node: ReactNode;
    /** The time of the last event. */
    readonly ts: Timestamp;
}

/** The events between two rows of the list. */
export type NoticesBetween = (before: Entry | undefined, next: Entry | undefined, from: Seq) => Between | null;

interface RoomNoticesProps {
    room: RoomId;
    line: Timeline;
    onChange: (change: () => NoticesBetween | null) => void;
}

/** Renders nothing itself: each notice is drawn above the message that follows it. */
export function RoomNotices({ room, line, onChange }: RoomNoticesProps) {
    const notices = useMemo(() => noticesOf(room), [room]);
    const { phase } = useConnection();
    const isDirect = useRoomMetadata(room)?.kind === "dm";
    const known = useValue(notices);
    const moved = line.messages.filter(({ moved_to }) => moved_to);
    const movedSeqs = moved.map(({ seq }) => seq).join();
    useEffect(() => {
        if (phase === "ready") notices.follow(line);
    }, [notices, line, phase]);
    useLayoutEffect(() => {
        // Joining a direct conversation is not worth a notice.
        const events = isDirect ? known.filter(({ type }) => !type.startsWith("member.")) : known;
        const shown = [...events, ...moved].sort((one, other) => one.seq - other.seq);
        const drawn = new Map<string, Between>();
        const between: NoticesBetween = (before, next, from) => {
            const after = before ? (isMessage(before) ? before.seq : Number.POSITIVE_INFINITY) : from;
            const until = next && isMessage(next) ? next.seq : Number.POSITIVE_INFINITY;
            const here = shown.filter(({ seq }) => seq > after && seq < until);
            const last = here.at(-1);
            if (!last) return null;
            const key = `${after} ${last.seq}`;
            const lines = linesOf(here);
            // Some events have no line, such as that of an accepted answer.
            if (!lines.length) return null;
            const made = drawn.get(key) ?? {
                node: <Lines room={room} lines={lines} before={before} next={next} />,
                ts: lines.at(-1)?.ts ?? last.ts,
            };
            drawn.set(key, made);
            return made;
        };
        onChange(() => (shown.length ? between : null));
    }, [room, known, movedSeqs, isDirect, onChange]);
    return null;
}

interface LinesProps {
    room: RoomId;
    lines: readonly NoticeLine[];
    before: Entry | undefined;
    next: Entry | undefined;
}

function Lines({ room, lines, before, next }: LinesProps) {
    // A day heading opens the calendar, which needs a message to start from.
    const near = [next, before].find((entry) => entry && isMessage(entry));
    const seq = near && isMessage(near) ? near.seq : null;
    return (
        <div className={css.notices}>
            {lines.map((line, at) => {
                const earlier = lines[at - 1]?.ts ?? (before && timeOfEntry(before));
                const isNextDay = !earlier || !isSameDay(earlier, line.ts);
                return (
                    <div key={line.seq}>
                        {isNextDay && seq && <Separator room={room} seq={seq} ts={line.ts} isDay isNew={false} />}
                        {line.to ? (
                            <MovedLine to={line.to} count={line.targets.length} />
                        ) : (
                            <Line room={room} line={line} />
                        )}
                    </div>
                );
            })}
        </div>
    );
}

const ICONS: Partial<Record<NoticeLine["what"], LucideIcon>> = {
    joined: UserPlus,
    added: UserPlus,
    left: UserMinus,
    removed: UserMinus,
    pinned: Pin,
    archived: Archive,
    unarchived: Archive,
};

function Line({ room, line }: { room: RoomId; line: NoticeLine }) {
    const { what, who, whom, value, seconds, ts } = line;
    const Icon = ICONS[what] ?? Pencil;
    const elements = {
        who: <People room={room} ids={who} />,
        whom: <People room={room} ids={whom} />,
        what: value ? (
            <b>
                <bdi>{value}</bdi>
            </b>
        ) : (
            <Pinned room={room} targets={line.targets} />
        ),
    };
    return (
        <p className={css.line}>
            <Icon size={16} aria-hidden="true" />
            <span>
                {rich(`notices.${what}`, elements, { count: seconds || who.length })}{" "}
                <time dateTime={ts} title={momentOf(ts)}>
                    {timeOf(ts)}
                </time>
            </span>
        </p>
    );
}

function MovedLine({ to, count }: { to: MovedMessage; count: number }) {
    const name = usePlaceName(to.room);
    const place = (
        <button type="button" onClick={() => attempt(followMove({ moved_to: to }))}>
            <bdi>{name}</bdi>
        </button>
    );
    return (
        <p className={css.line}>
            <CornerUpRight size={16} className="pointing" />
            <span>{name ? rich("notices.moved", { place }, { count }) : text("notices.movedHidden", { count })}</span>
        </p>
    );
}

/** A single pin links to its message; several open the room's pins. */
function Pinned({ room, targets }: { room: RoomId; targets: readonly Seq[] }) {
    const [first = 0] = targets;
    if (targets.length > 1) {
        return <Link href={routes.pane(room, "pins")}>{text("notices.messages", { count: targets.length })}</Link>;
    }
    return (
        <button type="button" onClick={() => jumpTo(room, first)}>
            {text("notices.message")}
        </button>
    );
}

/** Names that open people's cards. A long list is collapsed to a count until it is expanded. */
function People({ room, ids }: { room: RoomId; ids: readonly UserId[] }) {
    const [isWhole, showAll] = useState(false);
    const shown = isWhole || ids.length <= NAMED_MAX ? ids : ids.slice(0, NAMED_MAX - 1);
    const others = ids.length - shown.length;
    const places = [...shown, ...(others ? [""] : [])].map((_, at) => String(at));
    const parts = new Intl.ListFormat(language(), { type: "conjunction" }).formatToParts(places);
    return parts.map(({ type, value }, at) => {
        if (type === "literal") return value;
        const id = shown[Number(value)];
        return id ? (
            <button key={at} type="button" onClick={({ currentTarget }) => showPerson(id, currentTarget, room)}>
                <PersonName id={id} />
            </button>
        ) : (
            <button key={at} type="button" onClick={() => showAll(true)}>
                {text("notices.others", { count: others })}
            </button>
        );
    });
}
