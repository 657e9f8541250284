import { createPoll, newKey, Refusal, type RoomId } from "@hubbub/sdk";
import { type KeyboardEvent, useState } from "react";
import { client, SourceRoom } from "@/lib/client.ts";
import { DAY, HOUR } from "@/lib/duration.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { lookUpNames, withMentions } from "@/parts/composer/look-up.ts";
import { DurationField } from "@/parts/moderation/fields.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { Switch } from "@/ui/switch.tsx";
import { AnswerFields } from "./poll-answer-fields.tsx";
import { ANSWER_CHARS_MAX, faultIn, withSpareRow } from "./poll-answers.ts";

const LENGTHS = [HOUR, 8 * HOUR, DAY, 3 * DAY, 7 * DAY, 14 * DAY];

/** The question and the answers. They are kept as the lines of a draft on this device, so Escape loses nothing. */
function usePollDraft(room: RoomId) {
    const key = `${room}/poll`;
    const [[question = "", ...answers], setLines] = useState(() => client.drafts.of(key).get().split("\n"));
    const change = (lines: string[]) => {
        setLines(lines);
        client.drafts.set(key, lines.join("\n").trimEnd());
    };
    return { question, answers: withSpareRow(answers), change };
}

function toAnswersOnEnter(event: KeyboardEvent<HTMLInputElement>): void {
    if (event.key !== "Enter" || event.nativeEvent.isComposing) return;
    event.preventDefault();
    event.currentTarget.form?.querySelector<HTMLElement>("fieldset input")?.focus();
}

export default function NewPollDialog({ room, onClose }: { room: RoomId; onClose: () => void }) {
    const [key] = useState(() => newKey(client.serverNow()));
    const { question, answers, change } = usePollDraft(room);
    const [checked, setChecked] = useState("");
    const create = async ({ multiple, length }: Values) => {
        const found = faultIn(answers);
        setChecked(answers.join("\n"));
        if (found) {
            const message = text(`polls.${found.fault}`, { count: ANSWER_CHARS_MAX });
            throw new Refusal({ code: "bad_request", field: `answer.${found.at}`, message });
        }
        await lookUpNames(question, room);
        await createPoll(client.api, room, key, withMentions(question.trim(), room), {
            answers: answers.map((answer) => answer.trim()).filter(Boolean),
            multiple: multiple === "on",
            for_s: Number(length),
        });
        change([]);
    };
    return (
        <Confirm title={text("polls.new")} action={text("polls.send")} size="medium" run={create} onClose={onClose}>
            {(errors) => (
                <SourceRoom value={room}>
                    <Field
                        name="text"
                        label={text("polls.question")}
                        error={errors.text}
                        value={question}
                        onInput={(event) => change([event.currentTarget.value, ...answers])}
                        onKeyDown={toAnswersOnEnter}
                        maxLength={300}
                        autoComplete="off"
                        enterKeyHint="next"
                        required
                    />
                    <AnswerFields
                        answers={answers}
                        // After a change, an error may point at another answer.
                        errors={checked === answers.join("\n") ? errors : {}}
                        onChange={(next) => change([question, ...next])}
                    />
                    <DurationField
                        name="length"
                        label={text("polls.length")}
                        choices={LENGTHS}
                        initial={DAY}
                        errors={errors}
                    />
                    <Switch name="multiple" label={text("polls.multiple")} />
                </SourceRoom>
            )}
        </Confirm>
    );
}
