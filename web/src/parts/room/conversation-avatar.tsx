import type { RoomEntry } from "@hubbub/sdk";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import css from "./conversation-avatar.module.css";

/** The person of a direct conversation, or two people of a group, one behind the other. */
export function ConversationAvatar({ room, size }: { room: RoomEntry; size: 24 | 48 }) {
    const [first, second] = room.people;
    if (!first) return <Avatar id={room.id} name="" size={size} />;
    if (!second) return <PersonAvatar id={first} size={size} presence={size === 24} />;
    const each = size === 24 ? 16 : 32;
    return (
        <span className={css.stack} style={{ width: size, height: size }}>
            <PersonAvatar id={first} size={each} />
            <PersonAvatar id={second} size={each} />
        </span>
    );
}
