import { type Room, type RoomId, readRoom } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { useReload } from "@/lib/on-change.ts";
import { type Loaded, useLoaded } from "@/lib/use-loaded.ts";

/** A room with the settings that the room list leaves out, such as tags and a thread's lock. */
export function useRoomDetails(room: RoomId): Loaded<Room> {
    const details = useLoaded(room, () => readRoom(client.api, room));
    const { change, reload } = details;
    useReload((push) => {
        if (push.ev !== "room" || push.room !== room || push.type !== "room.updated") return false;
        const isRename = Object.keys(push.data).every((field) => field === "name" || field === "topic");
        if (isRename) change((before) => ({ ...before, ...push.data }));
        return !isRename;
    }, reload);
    return details;
}
