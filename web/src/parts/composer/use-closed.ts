import { can, type RoomId } from "@hubbub/sdk";
import { useAccess } from "@/lib/client.ts";
import { useRoomFacts } from "@/lib/room-facts.ts";
import { text } from "@/lib/text/core.ts";

/** Why the person cannot write here; null if they can, or while their rights are unknown. */
export function useClosed(room: RoomId): string | null {
    const entry = useRoomFacts(room);
    const permissions = useAccess(room)?.permissions;
    if (entry?.archived) return text("composer.archived");
    const isThread = !entry || entry.kind === "thread";
    if (permissions === undefined || can(permissions, "send")) return null;
    return isThread && can(permissions, "sendInThreads") ? null : text("composer.noRight");
}
