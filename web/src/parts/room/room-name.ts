import { isConversation, type RoomEntry, type RoomId } from "@hubbub/sdk";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { text } from "@/lib/text/core.ts";

/** How a sentence names a room: "#general", or the people of a conversation. */
export function nameOfRoom(room: RoomEntry | undefined): string {
    if (!room) return "";
    if (isConversation(room)) return room.name || text("rooms.conversation");
    return room.kind === "thread" ? room.name : `#${room.name}`;
}

export const useRoomName = (id: RoomId): string => nameOfRoom(useRoomMetadata(id));
