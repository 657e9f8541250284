import type { CommunityId } from "@hubbub/sdk";
import { Check, Ellipsis, Flag, NotebookPen, Trash2, X } from "lucide-react";
import { useState } from "react";
import { agoOf } from "@/lib/ago.ts";
import { useMe, useUser } from "@/lib/client.ts";
import { momentOf } from "@/lib/format.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { Actor } from "@/parts/moderation/actor.tsx";
import { deletable } from "@/parts/moderation/follow-up.ts";
import { isModerator, useSanctions } from "@/parts/moderation/sanctions.tsx";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Menu, type MenuItem } from "@/ui/menu.tsx";
import { Badge } from "@/ui/panel.tsx";
import { MessageLocation } from "./message-location.tsx";
import css from "./report-card.module.css";
import { bySubject, messagesOf, type ReportGroup } from "./report-groups.ts";

/** A card shows this many messages, and reasons for each, until it is expanded. */
const FOLDED_MAX = 3;

/** A way to close reports without a sanction. */
export interface Verdict {
    step: "upheld" | "dismissed" | "delete";
    reports: ReportGroup;
}

interface ReportCardProps {
    community: CommunityId;
    reports: ReportGroup;
    isBanned: boolean;
    onVerdict: (verdict: Verdict) => void;
}

/** The reports about one person. Each of its actions also closes them. */
export function ReportCard({ community, reports, isBanned, onVerdict }: ReportCardProps) {
    const [{ user }] = reports;
    const account = useUser(user, community);
    const name = account?.display ?? text("common.someone");
    const may = usePermissions({ community });
    const isMe = useMe()?.id === user;
    const [limit, setLimit] = useState(FOLDED_MAX);
    const subjects = bySubject(reports);

    const verdictsOn = (reports: ReportGroup) => {
        const messages = deletable(community, messagesOf(reports)).length;
        const item = (step: Verdict["step"], Icon: typeof X): MenuItem => ({
            label: `${text(`reports.${step}`, { messages })}…`,
            icon: <Icon size={16} />,
            run: () => onVerdict({ step, reports }),
        });
        return {
            remove: messages > 0 && item("delete", Trash2),
            uphold: item("upheld", Check),
            dismiss: item("dismissed", X),
        };
    };
    const { remove, uphold, dismiss } = verdictsOn(reports);
    const offered = useSanctions({
        community,
        user,
        messages: messagesOf(reports),
        reports: reports.map(({ id }) => id),
    });
    const sanctions = isBanned ? [] : offered;
    const [ban, timeout, warn, kick] = ["ban", "timeout", "warn", "kick"].map((one) =>
        sanctions.find(({ action }) => action === one),
    );
    // The first three are buttons, and the others are in the menu.
    const actions = [ban, timeout, remove, warn, kick, uphold].filter((item) => !!item);
    return (
        <article className={css.card} aria-label={text("reports.about", { name })}>
            <header>
                <PersonAvatar id={user} />
                <div className={css.person}>
                    <h2>
                        <bdi>{name}</bdi>
                        {reports.length > 1 && (
                            <Badge kind="danger">{text("reports.count", { count: reports.length })}</Badge>
                        )}
                        {isBanned && <Badge kind="warn">{text("reports.banned")}</Badge>}
                    </h2>
                    {account && (
                        <small>
                            @{account.name} · {text("members.created")} {agoOf(account.created_at)}
                        </small>
                    )}
                </div>
                {isModerator(may) && !isMe && (
                    <IconButton
                        label={text("records.title")}
                        icon={<NotebookPen size={18} />}
                        onClick={() => openDialog({ kind: "member-history", community, user })}
                    />
                )}
                <More label={text("reports.more")} items={actions.slice(3)} />
            </header>
            <div className={css.actions}>
                {[...actions.slice(0, 3), dismiss].map((item) => (
                    <Button
                        key={item.label}
                        kind={item === ban ? "danger" : item === dismiss ? "quiet" : "plain"}
                        onClick={item.run}
                    >
                        {item.icon}
                        {item.label}
                    </Button>
                ))}
            </div>
            {subjects.slice(0, limit).map((group) => (
                <div key={group[0].id} className={css.subject}>
                    <Subject reports={group} limit={limit} />
                    {subjects.length > 1 && (
                        <More
                            label={text("reports.only")}
                            items={Object.values(verdictsOn(group)).filter((item) => !!item)}
                        />
                    )}
                </div>
            ))}
            {[subjects, ...subjects].some(({ length }) => length > limit) && (
                <Button kind="quiet" onClick={() => setLimit(Number.POSITIVE_INFINITY)}>
                    {text("reports.showAll", { count: reports.length })}
                </Button>
            )}
        </article>
    );
}

function More({ label, items }: { label: string; items: readonly MenuItem[] }) {
    if (!items.length) return null;
    return (
        <Menu
            label={label}
            items={items}
            trigger={(props) => <IconButton label={label} icon={<Ellipsis size={18} />} {...props} />}
        />
    );
}

/** A message is shown as it was typed, since formatting could hide where a link leads. */
function Subject({ reports, limit }: { reports: ReportGroup; limit: number }) {
    const [{ room, seq, text: words }] = reports;
    return (
        <div className={css.evidence}>
            <small>
                {room ? <MessageLocation room={room} seq={seq} /> : text("reports.person")}
                {room && !seq && ` · ${text("reports.refused")}`}
            </small>
            {(room || words) && (
                <blockquote dir="auto">
                    {words || <i>{text(words === null ? "reports.gone" : "moderation.noText")}</i>}
                </blockquote>
            )}
            <ul>
                {reports.slice(0, limit).map(({ id, reporter, reason, created_at }) => (
                    <li key={id}>
                        <Flag size={14} />
                        <p>
                            <bdi>{reporter ? reason : text("automod.rule", { name: reason })}</bdi>{" "}
                            <small>
                                <Actor id={reporter} /> ·{" "}
                                <time dateTime={created_at} title={momentOf(created_at)}>
                                    {agoOf(created_at)}
                                </time>
                            </small>
                        </p>
                    </li>
                ))}
            </ul>
        </div>
    );
}
