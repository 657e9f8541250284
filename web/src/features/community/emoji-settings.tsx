import { createEmoji, deleteEmoji, listEmoji } from "@hubbub/sdk";
import { Trash2 } from "lucide-react";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { EmojiPicture } from "@/parts/emoji/custom-emoji.tsx";
import { PICTURE_TYPES } from "@/parts/files/picture-chooser.tsx";
import { uploadFile } from "@/parts/files/transport.ts";
import { PersonName } from "@/parts/person/person-name.tsx";
import { attempt } from "@/ui/attempt.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./community.module.css";
import type { SectionProps } from "./section-props.ts";

/** The community's own emoji. */
export function EmojiSettings({ id }: SectionProps) {
    const { value, refusal, reload } = useLoaded(id, () => listEmoji(client.api, id));
    const form = useForm({
        run: async ({ name = "" }) => {
            const file = form.props.ref.current?.querySelector<HTMLInputElement>("[type=file]")?.files?.[0];
            const image = file && (await uploadFile(file)).id;
            await createEmoji(client.api, id, name.trim().replaceAll(":", "").toLowerCase(), image);
            form.reset();
            await reload();
        },
    });
    return (
        <>
            <Panel isForm>
                <form {...form.props} className={css.dialog}>
                    <Field
                        name="name"
                        label={text("community.name")}
                        hint={text("customEmoji.hint")}
                        error={form.errors.name}
                        maxLength={34}
                        autoComplete="off"
                        required
                    />
                    <Field
                        name="image"
                        type="file"
                        accept={PICTURE_TYPES}
                        label={text("avatar.title")}
                        hint={text("customEmoji.pictureHint")}
                        error={form.errors.image}
                    />
                    <FormNote form={form} />
                    <div>
                        <Button kind="primary" type="submit" busy={form.isBusy}>
                            {text("customEmoji.add")}
                        </Button>
                    </div>
                </form>
            </Panel>
            <Panel>
                {!value && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
                {value?.length === 0 && <Row title="" hint={text("customEmoji.none")} />}
                {value?.map(({ name, by, image }) => (
                    <Row
                        key={name}
                        icon={image && <EmojiPicture name={name} image={image} />}
                        title={`:${name}:`}
                        hint={<PersonName id={by} />}
                    >
                        <IconButton
                            label={text("customEmoji.delete", { name })}
                            icon={<Trash2 size={16} />}
                            onClick={() => attempt(deleteEmoji(client.api, id, name).then(reload))}
                        />
                    </Row>
                ))}
            </Panel>
        </>
    );
}
