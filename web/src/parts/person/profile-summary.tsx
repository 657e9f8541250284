import type { Presence, Timestamp, User } from "@hubbub/sdk";
import { Archive, CalendarDays, Clock, Crown } from "lucide-react";
import { useEffect, useState } from "react";
import { client } from "@/lib/client.ts";
import { shortDateOf } from "@/lib/format.ts";
import { locale } from "@/lib/text/language.ts";
import { text } from "@/lib/text/text.ts";
import { Avatar, hueOf } from "@/ui/avatar.tsx";
import { Badge } from "@/ui/panel.tsx";
import { localTimeIn } from "./local-time.ts";
import css from "./profile-summary.module.css";

const MINUTE_MS = 60_000;

interface ProfileSummaryProps {
    user: User;
    /** What they are called here, if not by their display name. */
    name?: string;
    colour?: string | undefined;
    presence?: Presence | null;
    joinedAt?: Timestamp | undefined;
    isOwner?: boolean;
}

/** The header of a profile card, also previewed in the settings. */
export function ProfileSummary({
    user,
    name = user.display,
    colour,
    presence,
    joinedAt,
    isOwner,
}: ProfileSummaryProps) {
    const status = `${presence?.emoji ?? ""} ${presence?.text ?? ""}`.trim();
    return (
        <div className={css.summary} style={{ "--hue": hueOf(user.id) } as object}>
            <Avatar id={user.id} name={name} size={80} status={user.imported ? undefined : presence?.status} />
            <div>
                <h2 className={css.name}>
                    <bdi style={{ color: colour }}>{name}</bdi>
                    {user.bot && <Badge>Bot</Badge>}
                    {user.imported && <Badge>{text("claims.imported")}</Badge>}
                </h2>
                <p className={css.account}>
                    {name !== user.display && <bdi>{user.display}</bdi>}
                    {!user.imported && <bdi>@{user.name}</bdi>}
                    {user.pronouns && <bdi>{user.pronouns}</bdi>}
                </p>
            </div>
            {status && (
                <p className={css.status} dir="auto">
                    {status}
                </p>
            )}
            {user.bio && (
                <p className={css.bio} dir="auto">
                    {user.bio}
                </p>
            )}
            <ul className={css.facts}>
                {isOwner && (
                    <li>
                        <Crown size={16} />
                        {text("people.owner")}
                    </li>
                )}
                {user.time_zone && <LocalTime zone={user.time_zone} />}
                {user.imported ? (
                    <li>
                        <Archive size={16} />
                        {text("claims.importedNote")}
                    </li>
                ) : (
                    <li>
                        <CalendarDays size={16} />
                        {text(joinedAt ? "people.memberSince" : "people.accountSince", {
                            date: shortDateOf(joinedAt ?? user.created_at),
                        })}
                    </li>
                )}
            </ul>
        </div>
    );
}

function LocalTime({ zone }: { zone: string }) {
    const [now, setNow] = useState(() => client.serverNow());
    useEffect(() => {
        const timer = setTimeout(() => setNow(client.serverNow()), MINUTE_MS - (now % MINUTE_MS));
        return () => clearTimeout(timer);
    }, [now]);
    const local = localTimeIn(zone, now, locale());
    if (!local) return null;
    const { time, hoursAhead } = local;
    const difference = text(hoursAhead > 0 ? "people.ahead" : "people.behind", { count: Math.abs(hoursAhead) });
    return (
        <li>
            <Clock size={16} />
            {text("people.localTime", { time })}
            {hoursAhead !== 0 && ` · ${difference}`}
        </li>
    );
}
