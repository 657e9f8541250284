import { can, type RoomId } from "@hubbub/sdk";
import { useAccess } from "@/lib/client.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { text } from "@/lib/text/core.ts";

/** Why the person cannot write here; null if they can, or while their permissions are unknown. */
export function useReadOnlyReason(room: RoomId): string | null {
    const entry = useRoomMetadata(room);
    const permissions = useAccess(room)?.permissions;
    if (entry?.archived) return text("composer.archived");
    const isThread = !entry || entry.kind === "thread";
    if (permissions === undefined || can(permissions, "send")) return null;
    return isThread && can(permissions, "sendInThreads") ? null : text("composer.noPermission");
}
