import { type RoomId, type Seq, saveMessage } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { shortMomentOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { TimeField, timestampOf } from "@/ui/time-field.tsx";
import { toast } from "@/ui/toasts.tsx";

export default function RemindDialog({ room, seq, onClose }: { room: RoomId; seq: Seq; onClose: () => void }) {
    const remind = async ({ remind_at }: Values) => {
        await saveMessage(client.api, room, seq, timestampOf(remind_at));
        toast(text("saved.reminds", { time: shortMomentOf(timestampOf(remind_at)) }));
    };
    return (
        <Confirm title={text("saved.remind")} action={text("common.save")} run={remind} onClose={onClose}>
            {(errors) => <TimeField name="remind_at" label={text("when.label")} error={errors.remind_at} />}
        </Confirm>
    );
}
