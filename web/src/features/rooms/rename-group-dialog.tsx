import { type RoomId, updateRoom } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";

export default function RenameGroupDialog({ room: id, onClose }: { room: RoomId; onClose: () => void }) {
    const room = useRoomMetadata(id);
    const rename = async ({ name = "" }: Values) => {
        await updateRoom(client.api, id, { name: name.trim() });
    };
    return (
        <Confirm title={text("rooms.rename")} action={text("common.save")} run={rename} onClose={onClose}>
            {(errors) => (
                <Field
                    name="name"
                    label={text("room.name")}
                    error={errors.name}
                    defaultValue={room?.isNamed ? room.name : ""}
                    maxLength={100}
                    autoComplete="off"
                    required
                />
            )}
        </Confirm>
    );
}
