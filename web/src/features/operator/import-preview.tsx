import type { ImportPreview, ReadImport } from "@hubbub/sdk";
import { asSentence } from "@/lib/error-message.ts";
import { numberOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { sizeOf } from "@/parts/files/size.ts";
import { Button } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Switch } from "@/ui/switch.tsx";
import css from "./import.module.css";

interface PreviewFormProps {
    preview: ImportPreview;
    onImport: (request: ReadImport) => Promise<unknown>;
    onDiscard: () => void;
}

/** An export's contents, what the import will skip, and the import's options. */
export function PreviewForm({ preview, onImport, onDiscard }: PreviewFormProps) {
    const form = useForm({
        run: ({ community = "", ...chosen }) =>
            onImport({
                community: community.trim(),
                private: preview.rooms.filter((_, at) => `room${at}` in chosen).map(({ name }) => name),
            }),
    });
    const facts = {
        rooms: numberOf(preview.rooms.length),
        conversations: numberOf(preview.conversations),
        people: numberOf(preview.people),
        messages: numberOf(preview.messages),
        files: `${numberOf(preview.files)} (${sizeOf(preview.file_bytes)})`,
        days: `${numberOf(preview.days)}${preview.first_day ? ` (${preview.first_day} – ${preview.last_day})` : ""}`,
    };
    return (
        <form {...form.props} className={css.form}>
            <Panel title={preview.format} isForm>
                <dl className={css.facts}>
                    {Object.entries(facts).map(([name, value]) => (
                        <div key={name}>
                            <dt>{text(`import.${name as keyof typeof facts}`)}</dt>
                            <dd>{value}</dd>
                        </div>
                    ))}
                </dl>
                {preview.warnings.map((warning) => (
                    <p key={warning}>
                        <strong>{asSentence(warning)}</strong>
                    </p>
                ))}
            </Panel>
            {preview.left_out.length > 0 && (
                <Panel title={text("import.leftOut")}>
                    {preview.left_out.map((one) => (
                        <Row
                            key={one.why}
                            title={`${numberOf(one.count)} × ${one.why}`}
                            hint={one.places.slice(0, 3).join("; ")}
                        />
                    ))}
                </Panel>
            )}
            <Panel title={text("import.private")} hint={text("import.privateHint")}>
                <div className={css.rooms}>
                    {preview.rooms.map((room, at) => (
                        <Switch
                            key={room.name}
                            name={`room${at}`}
                            label={`#${room.name}`}
                            hint={text("import.count", { count: room.messages })}
                            defaultChecked={room.private}
                            disabled={room.private || preview.format.startsWith("Hubbub")}
                        />
                    ))}
                </div>
            </Panel>
            <Panel isForm>
                <Field
                    name="community"
                    label={text("import.community")}
                    hint={text("import.communityHint")}
                    error={form.errors.community}
                    defaultValue={preview.name}
                    maxLength={100}
                    required
                />
                <FormNote form={form} />
                <div className={css.buttons}>
                    <Button kind="primary" type="submit" busy={form.isBusy}>
                        {text("import.start")}
                    </Button>
                    <Button onClick={onDiscard}>{text("import.discard")}</Button>
                </div>
            </Panel>
        </form>
    );
}
