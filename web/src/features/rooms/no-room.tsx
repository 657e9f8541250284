import type { RoomId } from "@hubbub/sdk";
import { useEffect } from "react";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import JoinOffer from "./join-offer.tsx";

/** Stands in for a room that the reader may not see, until that changes. */
export default function NoRoom({ room, wasThere }: { room: RoomId; wasThere: boolean }) {
    useEffect(() => {
        const { rooms, communities } = client.state;
        let [joined, isListed] = [communities.get().size, rooms.get().has(room)];
        // Joining, here or on another device, or being added to the room, is a reason to try again.
        const retry = () => {
            const isNews = communities.get().size > joined || (rooms.get().has(room) && !isListed);
            [joined, isListed] = [communities.get().size, rooms.get().has(room)];
            if (isNews) void client.timelines.enter(room);
        };
        const stops = [communities.subscribe(retry), rooms.subscribe(retry)];
        return () => {
            for (const stop of stops) stop();
        };
    }, [room]);
    // A room that was only in the cache of an earlier visit was not lost just now.
    const isLost = wasThere && !!client.state.access.get(room);
    return <JoinOffer id={room} otherwise={text("shell.noRoom")} isLost={isLost} />;
}
