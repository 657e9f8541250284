import type { RoomId } from "@hubbub/sdk";
import { blockedPeople } from "@/lib/blocked.ts";
import { useValue } from "@/lib/client.ts";
import { shortMomentOf } from "@/lib/format.ts";
import { useRoomFacts } from "@/lib/room-facts.ts";
import { text } from "@/lib/text/text.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { block } from "./blocks.ts";
import { restrictions } from "./restrictions.ts";

/** Names the timeout, raid mode or block that keeps the person from writing. Shows `otherwise` if there is none. */
export default function WhyClosed({ room: id, otherwise }: { room: RoomId; otherwise: string }) {
    const room = useRoomFacts(id);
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
    if (!restriction) return otherwise;
    const { kind, until, reason } = restriction;
    return (
        <span role="status">
            {text(`moderation.${kind}Closed`, { until: shortMomentOf(until) })}{" "}
            {reason && text("moderation.because", { reason })}
        </span>
    );
}
