/** The parts of a room's header that can wait until its messages are shown. */

import type { RoomEntry } from "@hubbub/sdk";
import { useLayoutEffect, useRef, useState } from "react";
import { usePresence } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { showPerson } from "@/parts/person/show-person.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { position } from "@/ui/position.ts";
import css from "./room-header.module.css";

/** The topic, truncated until it is clicked. A direct conversation shows the other person's status instead. */
export function About({ room }: { room: RoomEntry }) {
    const [other] = room.people;
    if (room.kind !== "dm") return room.topic ? <Topic room={room} /> : null;
    return other ? <OtherPerson id={other} /> : null;
}

function Topic({ room }: { room: RoomEntry }) {
    const [isOpen, open] = useState(false);
    const button = useRef<HTMLButtonElement>(null);
    return (
        <>
            <button
                ref={button}
                type="button"
                className={css.topic}
                aria-expanded={isOpen}
                aria-label={`${text("rooms.topic", { room: room.name })}: ${room.topic}`}
                onClick={() => open(!isOpen)}
            >
                {room.topic}
            </button>
            {isOpen && button.current && <WholeTopic room={room} anchor={button.current} onClose={() => open(false)} />}
        </>
    );
}

/** The other person's presence in a direct conversation. */
function OtherPerson({ id }: { id: string }) {
    const presence = usePresence(id);
    if (!presence) return null;
    const words = presence.text || (presence.emoji ? "" : text(`status.${presence.status}`));
    return (
        <button type="button" className={css.topic} onClick={(event) => showPerson(id, event.currentTarget)}>
            {presence.emoji} {words}
        </button>
    );
}

function WholeTopic({ room, anchor, onClose }: { room: RoomEntry; anchor: Element; onClose: () => void }) {
    const box = useRef<HTMLDivElement>(null);
    useLayoutEffect(() => {
        if (!box.current) return;
        box.current.showPopover?.();
        position(box.current, anchor.getBoundingClientRect(), "below", "start");
    }, [anchor]);
    return (
        <div
            ref={box}
            popover="auto"
            className={css.whole}
            onToggle={(event) => {
                if ((event as unknown as ToggleEvent).newState === "closed") onClose();
            }}
        >
            <h2>{nameOfRoom(room)}</h2>
            <p>{room.topic}</p>
        </div>
    );
}
