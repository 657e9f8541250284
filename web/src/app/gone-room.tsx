import type { RoomId } from "@hubbub/sdk";
import { useEffect } from "react";
import { followOldLink } from "@/features/messages/follow-old-link.ts";
import NoRoom from "@/features/rooms/no-room.tsx";
import { seqOf } from "@/lib/seq-of.ts";
import { attempt } from "@/ui/attempt.ts";

interface GoneRoomProps {
    room: RoomId;
    path: readonly string[];
    wasThere: boolean;
}

/** A room that is deleted or hidden. A link to a message or thread that has moved out of it still leads on. */
export default function GoneRoom({ room, path: [first, second, third], wasThere }: GoneRoomProps) {
    useEffect(() => {
        const seq = seqOf(first);
        if (seq) attempt(followOldLink(room, seq));
        else if (first === "thread" && second) attempt(followOldLink(second, seqOf(third) ?? 0));
    }, [room, first, second, third]);
    return <NoRoom room={room} wasThere={wasThere} />;
}
