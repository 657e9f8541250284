import { asRefusal, listPins, type Message, type Refusal, type RoomId } from "@hubbub/sdk";
import { Pin, PinOff } from "lucide-react";
import { useCallback, useEffect, useState } from "react";
import { client } from "@/lib/client.ts";
import { jumpTo } from "@/lib/jump.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useRoomName } from "@/parts/room/room-name.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Pane } from "@/ui/pane.tsx";
import { Empty, Failed, Loading } from "@/ui/states.tsx";
import { allowedOn } from "./actions.ts";
import { Excerpt } from "./excerpt.tsx";
import css from "./pins-pane.module.css";

/** A room's pinned messages, updated as others pin and unpin. */
export default function PinsPane({ room }: { room: RoomId }) {
    const [pins, setPins] = useState<readonly Message[] | null>(null);
    const [failure, setFailure] = useState<Refusal | null>(null);
    const read = useCallback(() => {
        setFailure(null);
        listPins(client.api, room).then(setPins, (error) => setFailure(asRefusal(error)));
    }, [room]);
    useEffect(() => {
        read();
        return client.on("push", (push) => {
            const isAbout = push.ev === "room" && push.room === room;
            const changes = isAbout && /^message\.(un)?pinned$|^message\.(edited|deleted)$/.test(push.type);
            if (changes) read();
        });
    }, [room, read]);
    return (
        <Pane title={text("messages.pins")} note={useRoomName(room)} back={routes.room(room)}>
            {failure && !pins && <Failed refusal={failure} onRetry={read} />}
            {!failure && !pins && <Loading />}
            {pins?.length === 0 && (
                <Empty title={text("messages.noPins")}>
                    <Pin size={20} aria-hidden="true" />
                </Empty>
            )}
            {pins && pins.length > 0 && (
                <ul className={css.pins}>
                    {pins.map((message) => (
                        <li key={message.seq}>
                            <Pinned message={message} />
                        </li>
                    ))}
                </ul>
            )}
        </Pane>
    );
}

function Pinned({ message }: { message: Message }) {
    const { room, seq } = message;
    usePermissions({ room });
    return (
        <>
            <Excerpt message={message} isWhole />
            <div className={css.actions}>
                <Button kind="quiet" onClick={() => jumpTo(room, seq)}>
                    {text("messages.show")}
                </Button>
                {allowedOn(message).pin && (
                    <IconButton
                        label={text("messages.unpin")}
                        icon={<PinOff size={16} />}
                        onClick={() => attempt(client.pin(room, seq, false))}
                    />
                )}
            </div>
        </>
    );
}
