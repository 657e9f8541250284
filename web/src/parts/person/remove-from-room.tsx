import { asRefusal, removeRoomMember } from "@hubbub/sdk";
import { useState } from "react";
import { client, useCommunities } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { text } from "@/lib/text/text.ts";
import { Button } from "@/ui/button.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./person-card.module.css";

interface RemoveFromRoomProps {
    id: string;
    name: string;
    roomId: string;
    onDone: () => void;
}

/** Removes a person from a private room, if the reader has the permission. */
export function RemoveFromRoom({ id, name, roomId, onDone }: RemoveFromRoomProps) {
    const [isAsking, ask] = useState(false);
    const [busy, setBusy] = useState(false);
    const may = usePermissions({ room: roomId });
    const room = useRoomMetadata(roomId);
    const community = useCommunities().get(room?.community ?? "");
    if (!room?.private || !community || community.owner === id || !may("manageRoom")) return null;

    const place = `#${room.name}`;
    const remove = async () => {
        setBusy(true);
        try {
            await removeRoomMember(client.api, roomId, id);
            toast(text("people.removed", { name }));
            onDone();
        } catch (error) {
            toast(errorMessage(asRefusal(error)));
            setBusy(false);
        }
    };
    if (!isAsking) {
        return (
            <Button kind="quiet" onClick={() => ask(true)}>
                {text("people.remove", { place })}
            </Button>
        );
    }
    return (
        <div className={css.sure} role="alert">
            <p>{text("people.removeSure", { name, place })}</p>
            <Button onClick={() => ask(false)}>{text("common.cancel")}</Button>
            <Button kind="danger" busy={busy} onClick={remove}>
                {text("people.removeYes")}
            </Button>
        </div>
    );
}
