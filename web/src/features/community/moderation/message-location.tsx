import type { RoomId, Seq } from "@hubbub/sdk";
import { Link } from "wouter";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";

/** A link to a message, or to its room if it was never sent. */
export function MessageLocation({ room, seq }: { room: RoomId; seq: Seq | null }) {
    const name = useRoomMetadata(room)?.name;
    return (
        <Link href={seq ? routes.message(room, seq) : routes.room(room)}>
            {name ? `#${name}` : text("reports.open")}
        </Link>
    );
}
