import { newKey, type RoomId, type ScheduledMessage, scheduleMessage } from "@hubbub/sdk";
import { useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { shortMomentOf } from "@/lib/format.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { lookUpNames, toMessage } from "@/parts/composer/look-up.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { TextArea } from "@/ui/field.tsx";
import { TimeField, timestampOf } from "@/ui/time-field.tsx";
import { toast } from "@/ui/toasts.tsx";

interface ScheduleProps {
    room: RoomId;
    /** The text as typed in the composer. */
    text: string;
    /** The message to change; without it, the room's draft is scheduled. */
    scheduled?: ScheduledMessage;
    onClose: () => void;
}

export default function ScheduleDialog({ room, text: initial, scheduled, onClose }: ScheduleProps) {
    const [key] = useState(() => scheduled?.key ?? newKey(client.serverNow()));
    const schedule = async ({ text: written = "", send_at }: Values) => {
        await lookUpNames(written, room);
        const time = timestampOf(send_at);
        await scheduleMessage(client.api, { key, room, text: toMessage(written, room), send_at: time });
        if (!scheduled && client.drafts.of(room).get() === initial) client.drafts.set(room, "");
        toast(text("scheduled.for", { time: shortMomentOf(time) }), {
            label: text("notify.show"),
            run: () => navigate(routes.inbox("scheduled")),
        });
    };
    return (
        <Confirm title={text("scheduled.title")} action={text("scheduled.action")} run={schedule} onClose={onClose}>
            {(errors) => (
                <>
                    <TextArea
                        name="text"
                        label={text("scheduled.text")}
                        error={errors.text}
                        defaultValue={initial}
                        rows={4}
                        required
                    />
                    <TimeField
                        name="send_at"
                        label={text("when.label")}
                        error={errors.send_at}
                        initial={scheduled?.failure ? undefined : scheduled?.send_at}
                    />
                </>
            )}
        </Confirm>
    );
}
