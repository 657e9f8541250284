import type { RoomEntry } from "@hubbub/sdk";
import { SourceRoom } from "@/lib/client.ts";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import css from "./conversation-avatar.module.css";

/** The person of a direct conversation, or two people of a group, one behind the other. */
export function ConversationAvatar({ room, size }: { room: RoomEntry; size: 24 | 48 }) {
    const [first, second] = room.people;
    if (!first) return <Avatar id={room.id} name="" size={size} />;
    const each = size === 24 ? 16 : 32;
    return (
        <SourceRoom value={room.id}>
            {second ? (
                <span className={css.stack} style={{ width: size, height: size }}>
                    <PersonAvatar id={first} size={each} />
                    <PersonAvatar id={second} size={each} />
                </span>
            ) : (
                <PersonAvatar id={first} size={size} presence={size === 24} />
            )}
        </SourceRoom>
    );
}
