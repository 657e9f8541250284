import { isConversation, readUser, type User, type UserId } from "@hubbub/sdk";
import { X } from "lucide-react";
import { useLayoutEffect, useRef } from "react";
import { client, communityAt, nameAt, useCommunities, useMe, usePresence, useValue } from "@/lib/client.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { text } from "@/lib/text/text.ts";
import { type Loaded, useLoaded } from "@/lib/use-loaded.ts";
import { colourOf } from "@/parts/roles/colours.ts";
import { RoleBadges } from "@/parts/roles/role-badges.tsx";
import { useMember } from "@/parts/roles/use-member.ts";
import { useRoles } from "@/parts/roles/use-roles.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Badge } from "@/ui/panel.tsx";
import { position } from "@/ui/position.ts";
import { Failed, Loading } from "@/ui/states.tsx";
import { CardActions } from "./card-actions.tsx";
import { MemberActions } from "./member-actions.tsx";
import css from "./person-card.module.css";
import { ProfileSummary } from "./profile-summary.tsx";
import { RemoveFromRoom } from "./remove-from-room.tsx";
import { type ShownPerson, shownPerson } from "./show-person.ts";

/** A person's profile card: next to the clicked name, or a sheet on a phone. */
export default function PersonCard({ user: id, opener, room: roomId }: ShownPerson) {
    const card = usePopover(opener);
    const { value: user, refusal, reload } = useProfile(id);
    const presence = usePresence(id);
    const isMe = id === useMe()?.id;
    const room = useRoomMetadata(roomId ?? "");
    const communities = useCommunities();
    // A thread that is not in the room list belongs to the open room.
    const community = communities.get(communityAt(room?.id));
    const { value: member } = useMember(community?.id, id);
    const roles = useRoles(community?.id ?? "");
    const name = nameAt(user, room?.id) ?? text("common.someone");
    const shown = user && { ...user, imported: !!(user.imported || member?.imported) };

    const close = () => {
        shownPerson.set(null);
        if (opener.isConnected) opener.focus();
    };
    const report = () => {
        close();
        openDialog({ kind: "report-direct", user: id });
    };
    return (
        <div
            ref={card}
            popover="auto"
            role="dialog"
            tabIndex={-1}
            aria-label={text("people.card", { name })}
            className={css.card}
            onToggle={(event) => {
                if (event.target !== card.current) return;
                if ((event as unknown as ToggleEvent).newState === "closed") shownPerson.set(null);
            }}
            onKeyDown={(event) => {
                if (event.key !== "Escape") return;
                event.preventDefault();
                event.stopPropagation();
                close();
            }}
        >
            <div className={css.outside} aria-hidden="true" onClick={close} />
            {!shown && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
            {shown && (
                <ProfileSummary
                    user={shown}
                    name={name}
                    colour={colourOf(roles, member?.roles)}
                    presence={presence}
                    joinedAt={member?.joined_at}
                    isOwner={community?.owner === id}
                />
            )}
            {community && member && (
                <p className={css.roles}>
                    <RoleBadges community={community.id} ids={member.roles} />
                    {member.timed_out_until && <Badge kind="warn">{text("members.timedOut")}</Badge>}
                </p>
            )}
            {shown && <CardActions user={shown} community={community?.id} member={member} onChosen={close} />}
            <div className={css.more}>
                {!isMe && room && isConversation(room) && communities.size > 0 && (
                    <Button kind="quiet" onClick={report}>
                        {text("reports.report")}
                    </Button>
                )}
                {!isMe && <RemoveFromRoom id={id} name={name} roomId={roomId ?? ""} onDone={close} />}
                {community && member && <MemberActions community={community.id} member={member} onChosen={close} />}
            </div>
            <IconButton className={css.close} label={text("common.close")} icon={<X size={18} />} onClick={close} />
        </div>
    );
}

/** What is known of a person, until their whole profile arrives: lists carry no bio, pronouns or time zone. */
function useProfile(id: UserId): Loaded<User> {
    const known = useValue(client.state.users.of(id));
    const profile = useLoaded(id, async () => {
        const user = await readUser(client.api, id);
        client.people.learn([user]);
        return user;
    });
    return { ...profile, value: profile.value ?? known ?? undefined };
}

function usePopover(opener: HTMLElement) {
    const card = useRef<HTMLDivElement>(null);
    useLayoutEffect(() => {
        const element = card.current;
        if (!element) return;
        element.showPopover?.();
        const at = opener.getBoundingClientRect();
        position(element, at, "beside");
        element.focus();
        // The card grows when the profile, the roles and the actions on them arrive.
        const observer = new ResizeObserver(() => position(element, at, "beside"));
        observer.observe(element);
        return () => observer.disconnect();
    }, [opener]);
    return card;
}
