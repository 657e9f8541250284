import { createPoll, newKey, type RoomId } from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { DAY, HOUR } from "@/lib/duration.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { DurationField } from "@/parts/moderation/fields.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Field, TextArea } from "@/ui/field.tsx";
import { Switch } from "@/ui/switch.tsx";

const LENGTHS = [HOUR, 8 * HOUR, DAY, 3 * DAY, 7 * DAY, 14 * DAY];

export default function NewPollDialog({ room, onClose }: { room: RoomId; onClose: () => void }) {
    const [key] = useState(() => newKey(client.serverNow()));
    const create = ({ text: question = "", "poll.answers": lines = "", multiple, length }: Values) => {
        const answers = lines
            .split("\n")
            .map((line) => line.trim())
            .filter(Boolean);
        return createPoll(client.api, room, key, question.trim(), {
            answers,
            multiple: multiple === "on",
            for_s: Number(length),
        });
    };
    return (
        <Confirm title={text("polls.new")} action={text("polls.send")} run={create} onClose={onClose}>
            {(errors) => (
                <>
                    <Field
                        name="text"
                        label={text("polls.question")}
                        error={errors.text}
                        maxLength={300}
                        autoComplete="off"
                        required
                    />
                    <TextArea
                        name="poll.answers"
                        label={text("polls.answers")}
                        hint={text("polls.answersHint")}
                        error={errors["poll.answers"]}
                        rows={4}
                        required
                    />
                    <DurationField
                        name="length"
                        label={text("polls.length")}
                        choices={LENGTHS}
                        initial={DAY}
                        errors={errors}
                    />
                    <Switch name="multiple" label={text("polls.multiple")} />
                </>
            )}
        </Confirm>
    );
}
