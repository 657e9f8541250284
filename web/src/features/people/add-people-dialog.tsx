import { addRoomMember, asRefusal, listRoomMembers, type Refusal, type RoomId, type User } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { client, useCommunities } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { text } from "@/lib/text/text.ts";
import { PeoplePicker } from "@/parts/person/people-picker.tsx";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { Button } from "@/ui/button.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import css from "./dialog-actions.module.css";

const BATCH_MAX = 50;

/** For rooms with members of their own: private ones and groups. */
export default function AddPeopleDialog({ room: id, onClose }: { room: RoomId; onClose: () => void }) {
    const room = useRoomMetadata(id);
    const communities = useCommunities();
    const [chosen, choose] = useState<readonly User[]>([]);
    const [members, setMembers] = useState<ReadonlySet<string>>(new Set());
    const [isPending, setPending] = useState(false);
    const [busy, setBusy] = useState(false);
    const [refusal, setRefusal] = useState<Refusal | null>(null);
    useEffect(() => {
        listRoomMembers(client.api, id).then(
            ({ items }) => setMembers(new Set(items.map(({ user }) => user.id))),
            () => {
                // Adding an existing member again is harmless.
            },
        );
    }, [id]);
    const add = async () => {
        setBusy(true);
        try {
            for (const user of chosen) {
                await addRoomMember(client.api, id, user.id);
                choose((left) => left.filter((other) => other !== user));
            }
            onClose();
        } catch (error) {
            setRefusal(asRefusal(error));
            setBusy(false);
        }
    };
    return (
        <Dialog title={text("dialogs.addPeople", { room: nameOfRoom(room) })} onClose={onClose}>
            <PeoplePicker
                label={text("people.pick")}
                communities={room?.community ? [room.community] : [...communities.keys()]}
                chosen={chosen}
                onChange={choose}
                onPending={setPending}
                max={BATCH_MAX}
                without={members}
            />
            <div role="alert">{refusal && <p className={css.errorText}>{errorMessage(refusal)}</p>}</div>
            <div className={css.actions}>
                <Button onClick={onClose}>{text("common.cancel")}</Button>
                <Button kind="primary" busy={busy} disabled={!chosen.length || isPending} onClick={() => void add()}>
                    {text("dialogs.addPeopleYes")}
                </Button>
            </div>
        </Dialog>
    );
}
