import type { RoomId } from "@hubbub/sdk";
import { type CommunityId, readWelcome } from "@hubbub/sdk";
import { blockedPeople } from "@/lib/blocked.ts";
import { client, useValue } from "@/lib/client.ts";
import { shortMomentOf } from "@/lib/format.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { useRoomDetails } from "@/parts/room/use-room-details.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { block } from "./blocks.ts";
import { restrictions } from "./restrictions.ts";

/** Names the timeout, raid mode, block, lock or rules that keep the person from writing. Shows `otherwise` if there is none. */
export default function ReadOnlyReason({ room: id, otherwise }: { room: RoomId; otherwise: string }) {
    const room = useRoomMetadata(id);
    const restriction = useValue(restrictions)[room?.community ?? ""];
    const blocked = useValue(blockedPeople).find((user) => room?.people.includes(user));
    if (room?.archived) return otherwise;
    if (room?.kind === "dm") {
        if (!blocked) return text("blocks.closed");
        return (
            <>
                {text("blocks.youBlocked", { name: room.name })}
                <Button onClick={() => attempt(block(blocked, false))}>{text("blocks.unblock")}</Button>
            </>
        );
    }
    if (!restriction)
        return room?.community ? <Reason room={id} community={room.community} otherwise={otherwise} /> : otherwise;
    const { kind, until, reason } = restriction;
    return (
        <span role="status">
            {text(`moderation.${kind}Closed`, { until: shortMomentOf(until) })}{" "}
            {reason && text("moderation.because", { reason })}
        </span>
    );
}

function Reason({ room, community, otherwise }: { room: RoomId; community: CommunityId; otherwise: string }) {
    const welcome = useLoaded(community, () => readWelcome(client.api, community)).value;
    if (useRoomDetails(room).value?.locked) return text("threads.lockedNote");
    if (!welcome?.must_accept) return otherwise;
    return (
        <>
            {text("welcomePage.mustAccept")}
            <Button kind="primary" onClick={() => openDialog({ kind: "welcome", community })}>
                {text("welcomePage.read")}
            </Button>
        </>
    );
}
