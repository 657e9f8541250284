import type { CommunityId, Member } from "@hubbub/sdk";
import { Ellipsis } from "lucide-react";
import { memo } from "react";
import { agoOf } from "@/lib/ago.ts";
import { client, nameAt, useCommunities } from "@/lib/client.ts";
import { DAY } from "@/lib/duration.ts";
import { momentOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import type { OfferedActions } from "@/parts/moderation/use-member-actions.tsx";
import { RoleBadges } from "@/parts/roles/role-badges.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import { IconButton } from "@/ui/button.tsx";
import { Menu } from "@/ui/menu.tsx";
import { Badge } from "@/ui/panel.tsx";
import css from "./members.module.css";
import type { Selection } from "./use-selection.ts";

/** Raiders mostly use accounts younger than this. */
const NEW_ACCOUNT_MS = DAY * 1_000;

interface MemberTableProps {
    community: CommunityId;
    members: readonly Member[];
    selection: Selection;
    actionsOn: (member: Member) => OfferedActions;
}

export function MemberTable({ community, members, selection, actionsOn }: MemberTableProps) {
    const selectable = members.filter((member) => actionsOn(member).isSelectable);
    const isAll = selectable.every(selection.has);
    const row = (member: Member) => {
        const { history, roles, nickname, sanctions, isSelectable } = actionsOn(member);
        const name = nameAt(member.user, community);
        const label = text("members.manage", { name });
        const items = [history, roles, nickname].filter((item) => !!item);
        return (
            <tr key={member.user.id} data-selected={selection.has(member) || undefined}>
                {selectable.length > 0 && (
                    <td className={css.check}>
                        {isSelectable && (
                            <label>
                                <input
                                    type="checkbox"
                                    aria-label={text("members.select", { name })}
                                    checked={selection.has(member)}
                                    onClick={(event) => selection.toggle(member, event.shiftKey)}
                                />
                            </label>
                        )}
                    </td>
                )}
                <Facts community={community} member={member} />
                <td className={css.menu}>
                    {items.length > 0 && (
                        <Menu
                            label={label}
                            items={sanctions.length ? [...items, null, ...sanctions] : items}
                            trigger={(props) => <IconButton label={label} icon={<Ellipsis size={18} />} {...props} />}
                        />
                    )}
                </td>
            </tr>
        );
    };
    return (
        <table className={css.table} aria-label={text("community.members")}>
            <thead>
                <tr>
                    {selectable.length > 0 && (
                        <td className={css.check}>
                            <label>
                                <input
                                    ref={(box) => {
                                        if (box) box.indeterminate = !isAll && selectable.some(selection.has);
                                    }}
                                    type="checkbox"
                                    aria-label={text("members.selectPage")}
                                    checked={isAll}
                                    onChange={() => selection.set(selectable, !isAll)}
                                />
                            </label>
                        </td>
                    )}
                    <th scope="col">{text("members.member")}</th>
                    <th scope="col" className={css.date}>
                        {text("members.joined")}
                    </th>
                    <th scope="col" className={css.date}>
                        {text("members.created")}
                    </th>
                    <th scope="col" className={css.menu}>
                        <span className="visually-hidden">{text("members.actions")}</span>
                    </th>
                </tr>
            </thead>
            <tbody>{members.map(row)}</tbody>
        </table>
    );
}

const Ago = ({ ts }: { ts: string }) => (
    <time dateTime={ts} title={momentOf(ts)}>
        {agoOf(ts)}
    </time>
);

/** Memoised, because ticking one box redraws all rows. */
const Facts = memo(({ community, member }: { community: CommunityId; member: Member }) => {
    const { user, joined_at, imported } = member;
    const name = nameAt(user, community);
    const isOwner = useCommunities().get(community)?.owner === user.id;
    const isNew = !imported && !isOwner && client.serverNow() - Date.parse(user.created_at) < NEW_ACCOUNT_MS;
    return (
        <>
            <th scope="row">
                <div className={css.person}>
                    <Avatar id={user.id} image={user.avatar} name={name} size={36} />
                    <div>
                        <p>
                            <bdi>{name}</bdi>
                            {isOwner && <Badge kind="accent">{text("members.owner")}</Badge>}
                            <RoleBadges community={community} ids={member.roles} />
                            {member.personal_permissions && <Badge>{text("roles.personal")}</Badge>}
                            {member.timed_out_until && <Badge kind="warn">{text("members.timedOut")}</Badge>}
                            {isNew && <Badge>{text("members.newAccount")}</Badge>}
                        </p>
                        <small>
                            <bdi>{imported ? text("members.imported") : `@${user.name}`}</bdi>
                            {joined_at && (
                                <span className={css.narrow}>
                                    {" "}
                                    · <Ago ts={joined_at} />
                                </span>
                            )}
                        </small>
                    </div>
                </div>
            </th>
            <td className={css.date}>{joined_at && <Ago ts={joined_at} />}</td>
            <td className={css.date}>{!imported && <Ago ts={user.created_at} />}</td>
        </>
    );
});
