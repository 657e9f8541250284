import { asRefusal, readMember, removeMember, removeRoomMember, type Timestamp } from "@hubbub/sdk";
import { Crown, MessageCircle, Pencil } from "lucide-react";
import { useEffect, useLayoutEffect, useRef, useState } from "react";
import { useLocation } from "wouter";
import { client, useCommunities, useMe, usePresence, useUser } from "@/lib/client.ts";
import { shortDateOf } from "@/lib/format.ts";
import { useRights } from "@/lib/rights.ts";
import { useRoomFacts } from "@/lib/room-facts.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { why } from "@/lib/why.ts";
import { Avatar, hueOf } from "@/ui/avatar.tsx";
import { Button } from "@/ui/button.tsx";
import { place } from "@/ui/place.ts";
import { toast } from "@/ui/toasts.tsx";
import css from "./person-card.module.css";
import { type ShownPerson, shownPerson } from "./show-person.ts";

/** A person's profile card, shown next to the clicked name. */
export default function PersonCard({ user: id, opener, room: roomId }: ShownPerson) {
    const card = useRef<HTMLDivElement>(null);
    const user = useUser(id);
    const presence = usePresence(id);
    const me = useMe();
    const room = useRoomFacts(roomId ?? "");
    const community = useCommunities().get(room?.community ?? "");
    const [joinedAt, setJoinedAt] = useState<Timestamp | null>(null);
    const [, navigate] = useLocation();
    const isMe = id === me?.id;

    useLayoutEffect(() => {
        card.current?.showPopover?.();
        if (card.current) place(card.current, opener.getBoundingClientRect(), "beside");
        card.current?.focus();
    }, [opener]);
    const communityId = community?.id;
    useEffect(() => {
        if (!communityId) return;
        const read = readMember(client.api, communityId, id);
        read.then((member) => setJoinedAt(member.joined_at ?? null)).catch(() => setJoinedAt(null));
    }, [communityId, id]);

    const close = () => {
        shownPerson.set(null);
        if (opener.isConnected) opener.focus();
    };
    const write = async () => {
        close();
        try {
            navigate(routes.room(await client.openDirect([id])));
        } catch (error) {
            toast(why(asRefusal(error)));
        }
    };
    const name = user?.display ?? text("common.someone");
    return (
        <div
            ref={card}
            popover="auto"
            role="dialog"
            tabIndex={-1}
            aria-label={text("people.card", { name })}
            className={css.card}
            style={{ "--hue": hueOf(id) } as object}
            onToggle={(event) => {
                if ((event as unknown as ToggleEvent).newState === "closed") shownPerson.set(null);
            }}
            onKeyDown={(event) => {
                if (event.key !== "Escape") return;
                event.preventDefault();
                event.stopPropagation();
                close();
            }}
        >
            <div className={css.band} aria-hidden="true" />
            <Avatar id={id} name={name} size={80} status={presence?.status} />
            <h2 className={css.name}>
                {name}
                {community?.owner === id && <Crown size={16} aria-label={text("people.owner")} />}
            </h2>
            <p className={css.handle}>@{user?.name}</p>
            {(presence?.text || presence?.emoji) && (
                <p className={css.status}>
                    {presence.emoji} {presence.text}
                </p>
            )}
            <p className={css.since}>
                {joinedAt
                    ? text("people.memberSince", { date: shortDateOf(joinedAt) })
                    : user && text("people.accountSince", { date: shortDateOf(user.created_at) })}
            </p>
            <div className={css.actions}>
                {isMe ? (
                    <Button
                        onClick={() => {
                            close();
                            navigate(routes.settings("profile"));
                        }}
                    >
                        <Pencil size={16} />
                        {text("people.edit")}
                    </Button>
                ) : (
                    <Button kind="primary" onClick={write}>
                        <MessageCircle size={16} />
                        {text("people.message")}
                    </Button>
                )}
                {!isMe && <Remove id={id} name={name} roomId={roomId ?? ""} onDone={close} />}
            </div>
        </div>
    );
}

interface RemoveProps {
    id: string;
    name: string;
    roomId: string;
    onDone: () => void;
}

/** Removes a person from a private room, or else from the community, if the reader has the right. */
function Remove({ id, name, roomId, onDone }: RemoveProps) {
    const [isAsking, ask] = useState(false);
    const [busy, setBusy] = useState(false);
    const may = useRights({ room: roomId });
    const room = useRoomFacts(roomId);
    const community = useCommunities().get(room?.community ?? "");
    const mayInCommunity = useRights({ community: room?.community ?? "" });
    if (!room || !community || community.owner === id) return null;
    const isOfRoom = room.private && may("manageRoom");
    if (!isOfRoom && !mayInCommunity("kick")) return null;

    const place = isOfRoom ? `#${room.name}` : community.name;
    const remove = async () => {
        setBusy(true);
        try {
            await (isOfRoom ? removeRoomMember(client.api, roomId, id) : removeMember(client.api, community.id, id));
            toast(text("people.removed", { name }));
            onDone();
        } catch (error) {
            toast(why(asRefusal(error)));
            setBusy(false);
        }
    };
    if (!isAsking) {
        return (
            <Button kind="quiet" onClick={() => ask(true)}>
                {text("people.remove", { place })}
            </Button>
        );
    }
    return (
        <div className={css.sure} role="alert">
            <p>{text("people.removeSure", { name, place })}</p>
            <Button onClick={() => ask(false)}>{text("common.cancel")}</Button>
            <Button kind="danger" busy={busy} onClick={remove}>
                {text("people.removeYes")}
            </Button>
        </div>
    );
}
