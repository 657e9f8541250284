import { can, forwardMessage, newKey, permissionsIn, type RoomEntry, type RoomId, type Seq } from "@hubbub/sdk";
import { useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { client, useCommunities } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { sendText } from "@/parts/composer/send.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Field, Select } from "@/ui/field.tsx";
import { toast } from "@/ui/toasts.tsx";

export default function ForwardDialog({ room, seq, onClose }: { room: RoomId; seq: Seq; onClose: () => void }) {
    const [key] = useState(() => newKey(client.serverNow()));
    const maySend = ({ id, archived, kind }: RoomEntry) =>
        !archived && kind !== "thread" && kind !== "forum" && can(permissionsIn(client.state, { room: id }), "send");
    const targets = [...client.state.rooms.get().values()]
        .filter(maySend)
        .sort((one, other) => one.position - other.position);
    const groups = [
        ...[...useCommunities().values()].map(({ id, name }) => ({ id, name })),
        { id: null, name: text("rooms.direct") },
    ];
    const forward = async ({ to = "", comment = "" }: Values) => {
        await forwardMessage(client.api, { room, seq }, to, key);
        sendText(to, comment);
        toast(text("forward.done"), { label: text("messages.show"), run: () => navigate(routes.room(to)) });
    };
    return (
        <Confirm title={text("forward.title")} action={text("forward.action")} run={forward} onClose={onClose}>
            {(errors) => (
                <>
                    <Select
                        name="to"
                        label={text("forward.to")}
                        hint={text("forward.hint")}
                        error={errors.to}
                        defaultValue=""
                        required
                    >
                        <option value="" />
                        {groups.map(({ id, name }) => (
                            <optgroup key={id} label={name}>
                                {targets
                                    .filter((target) => target.community === id)
                                    .map((target) => (
                                        <option key={target.id} value={target.id}>
                                            {nameOfRoom(target)}
                                        </option>
                                    ))}
                            </optgroup>
                        ))}
                    </Select>
                    <Field name="comment" label={text("forward.comment")} autoComplete="off" />
                </>
            )}
        </Confirm>
    );
}
