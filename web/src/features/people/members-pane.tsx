import type { RoomId, User } from "@hubbub/sdk";
import { Crown, Search, UserPlus } from "lucide-react";
import { useMemo, useState } from "react";
import { VList } from "virtua";
import { useCommunities, useMe, usePresence } from "@/lib/client.ts";
import { numberOf } from "@/lib/format.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { StaffMark } from "@/parts/person/name-marks.tsx";
import { showPerson } from "@/parts/person/show-person.ts";
import { colourOf } from "@/parts/roles/colours.ts";
import { useRoles } from "@/parts/roles/use-roles.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { moveByArrows } from "@/ui/arrow-keys.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { IconButton } from "@/ui/button.tsx";
import { Pane } from "@/ui/pane.tsx";
import { Empty, Failed, Loading } from "@/ui/states.tsx";
import { longRows, namesakesOf, rowsOf, shortRows } from "./member-groups.ts";
import css from "./members-pane.module.css";
import { SHORT_MAX, useFoundMembers, useMembers } from "./use-members.ts";
import { usePresences } from "./use-presences.ts";

/** The room's members and their presence. */
export default function MembersPane({ room: id }: { room: RoomId }) {
    const room = useRoomMetadata(id);
    const may = usePermissions({ room: id });
    const mayInCommunity = usePermissions({ community: room?.community ?? "" });
    const [query, setQuery] = useState("");
    const hasOwnMembers = room?.private || room?.kind === "group";
    const { value: members, refusal, reload: retry, show } = useMembers(id);
    const total = members?.total ?? 0;
    const isLong = total > SHORT_MAX;
    const users = useMemo(
        () => (members ? new Map([...members.users.values()].map((user) => [user.id, user])) : null),
        [members],
    );
    const found = useFoundMembers(id, query, isLong);
    const presences = usePresences(isLong ? null : users);
    const presenceOf = (user: string) => presences.get(user);
    const roles = useRoles(room?.community ?? "");
    const all = [...(users?.values() ?? []), ...(found?.filter((user) => !users?.has(user.id)) ?? [])];
    // The presence of a long list's members is known only once their rows are drawn.
    const matches = () => rowsOf(all, query, presenceOf).filter(({ kind }) => !isLong || kind === "member");
    const rows = !members ? [] : query.trim() ? matches() : isLong ? longRows(members) : shortRows(members, presenceOf);
    const unlisted = query.trim() ? 0 : total - rows.filter(({ kind }) => kind === "member" || kind === "gap").length;
    const namesakes = namesakesOf(all);
    const add = hasOwnMembers
        ? (room.kind === "group" || may("manageRoom")) && {
              label: text("people.add"),
              run: () => openDialog({ kind: "add-people", room: id }),
          }
        : room?.community &&
          mayInCommunity("invite") && {
              label: text("people.invite"),
              run: () => openDialog({ kind: "invite", community: room.community ?? "" }),
          };

    const count = users && text("people.memberCount", { count: total });
    return (
        <Pane
            title={text("people.members")}
            note={[nameOfRoom(room), count].filter(Boolean).join(" · ")}
            back={routes.room(id)}
            actions={add && <IconButton label={add.label} icon={<UserPlus size={18} />} onClick={add.run} />}
        >
            <label className={css.search}>
                <Search size={16} aria-hidden="true" />
                <input
                    type="search"
                    aria-label={text("people.search")}
                    placeholder={text("people.search")}
                    autoComplete="off"
                    value={query}
                    onInput={(event) => setQuery(event.currentTarget.value)}
                />
            </label>
            {!users && !refusal && <Loading />}
            {!users && refusal && <Failed refusal={refusal} onRetry={retry} />}
            {users && !rows.length && <Empty title={text("people.nobody", { query: query.trim() })} />}
            {rows.length > 0 && (
                <VList
                    className={css.list ?? ""}
                    itemSize={44}
                    onKeyDown={moveByArrows}
                    onScroll={(offset) => isLong && !query.trim() && show(offset / 44)}
                >
                    {rows.map((row, at) =>
                        row.kind === "gap" ? (
                            <div key={at} style={{ blockSize: 44 }} />
                        ) : row.kind === "role" ? (
                            <h3 key={row.role ?? ""} className={css.heading}>
                                <bdi>{roles?.find((role) => role.id === row.role)?.name ?? text("people.members")}</bdi>{" "}
                                · {numberOf(row.count)}
                            </h3>
                        ) : row.kind === "heading" ? (
                            <h3 key={row.name} className={css.heading}>
                                {text(`people.${row.name}`)}
                                {` · ${numberOf(row.count)}`}
                            </h3>
                        ) : (
                            <Member
                                key={row.user.id}
                                user={row.user}
                                community={room?.community ?? ""}
                                colour={colourOf(roles, members?.details?.get(row.user.id)?.roles)}
                                isImported={!!(row.user.imported || members?.details?.get(row.user.id)?.imported)}
                                hasNamesake={namesakes.has(row.user.display)}
                            />
                        ),
                    )}
                    {unlisted > 0 && <p className={css.others}>{text("people.others", { count: unlisted })}</p>}
                </VList>
            )}
        </Pane>
    );
}

interface MemberProps {
    user: User;
    community: string;
    colour: string | undefined;
    isImported: boolean;
    /** Another member has the same name. */
    hasNamesake: boolean;
}

function Member({ user, community, colour, isImported, hasNamesake }: MemberProps) {
    const isMe = useMe()?.id === user.id;
    const presence = usePresence(user.id);
    const isOwner = useCommunities().get(community)?.owner === user.id;
    const status = presence?.status ?? "offline";
    const words = [
        isImported
            ? text("claims.imported")
            : (hasNamesake || user.namesake_in?.includes(community)) && `@${user.name}`,
        presence?.emoji,
        presence?.text,
    ]
        .filter(Boolean)
        .join(" ");
    return (
        <button
            type="button"
            className={css.member}
            data-away={status === "offline" || undefined}
            onClick={(event) => showPerson(user.id, event.currentTarget)}
        >
            <Avatar id={user.id} image={user.avatar} name={user.display} size={32} status={status} />
            <span className={css.words}>
                <b>
                    <bdi style={{ color: colour }}>{user.display}</bdi>
                    {isMe && <i> ({text("people.you")})</i>}
                </b>
                {words && <small>{words}</small>}
            </span>
            {!isOwner && user.staff_in?.includes(community) && <StaffMark />}
            {isOwner && <Crown size={14} aria-label={text("people.owner")} />}
        </button>
    );
}
