import { isConversation, type RoomEntry } from "@hubbub/sdk";
import { Hash, Lock, Megaphone, MessagesSquare } from "lucide-react";
import { ConversationAvatar } from "./conversation-avatar.tsx";

/** The icon for a room's kind, or a conversation's avatar. */
export function RoomIcon({ room, size = 18 }: { room: RoomEntry; size?: 16 | 18 }) {
    if (isConversation(room)) return <ConversationAvatar room={room} size={24} />;
    const Icon = iconOf(room);
    return <Icon size={size} aria-hidden="true" />;
}

function iconOf(room: RoomEntry) {
    if (room.private || room.restricted) return Lock;
    if (room.kind === "thread" || room.kind === "forum") return MessagesSquare;
    return room.kind === "announcement" ? Megaphone : Hash;
}
