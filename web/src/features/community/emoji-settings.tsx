import { type CommunityId, createEmoji, deleteEmoji, listEmoji } from "@hubbub/sdk";
import { Trash2 } from "lucide-react";
import { useRef, useState } from "react";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { EmojiPicture } from "@/parts/emoji/custom-emoji.tsx";
import { emojiNameOf } from "@/parts/emoji/name-from-file.ts";
import { PICTURE_TYPES } from "@/parts/files/accept.ts";
import { FileInput } from "@/parts/files/file-input.tsx";
import { uploadFile } from "@/parts/files/transport.ts";
import { useObjectUrl } from "@/parts/files/use-object-url.ts";
import { PersonName } from "@/parts/person/person-name.tsx";
import { attempt } from "@/ui/attempt.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./community.module.css";
import type { SectionProps } from "./section-props.ts";

function NewEmoji({ community, onAdded }: { community: CommunityId; onAdded: () => Promise<void> }) {
    const [file, setFile] = useState<File | null>(null);
    const [name, setName] = useState("");
    const [share, setShare] = useState(0);
    // Kept, so that a refused name does not upload the picture again.
    const image = useRef<string>(undefined);
    const preview = useObjectUrl(file);
    const choose = (next: File | null) => {
        // A name that was typed stays.
        if (!name || name === emojiNameOf(file?.name ?? "")) setName(emojiNameOf(next?.name ?? ""));
        setFile(next);
        setShare(0);
        image.current = undefined;
    };
    const form = useForm({
        run: async () => {
            if (file)
                image.current ??= (
                    await uploadFile(file, { onProgress: (sent) => setShare(sent / (file.size || 1)) })
                ).id;
            await createEmoji(client.api, community, name.trim().replaceAll(":", "").toLowerCase(), image.current);
            choose(null);
            setName("");
            await onAdded();
        },
    });
    return (
        <form {...form.props} className={css.dialog}>
            <FileInput
                name="image"
                label={text("customEmoji.picture")}
                hint={text("customEmoji.pictureHint")}
                error={form.errors.image}
                accept={PICTURE_TYPES}
                file={file}
                preview={preview && <img src={preview} alt="" />}
                progress={form.isBusy && file ? { share } : null}
                onFile={choose}
                onRemove={file ? () => choose(null) : undefined}
            />
            <Field
                name="name"
                label={text("community.name")}
                hint={text("customEmoji.hint")}
                error={form.errors.name}
                value={name}
                onInput={(event) => setName(event.currentTarget.value)}
                maxLength={34}
                autoComplete="off"
                required
            />
            <FormNote form={form} />
            <div>
                <Button kind="primary" type="submit" busy={form.isBusy}>
                    {text("customEmoji.add")}
                </Button>
            </div>
        </form>
    );
}

/** The community's own emoji. */
export function EmojiSettings({ id }: SectionProps) {
    const { value, refusal, reload } = useLoaded(id, () => listEmoji(client.api, id));
    return (
        <>
            <Panel isForm>
                <NewEmoji community={id} onAdded={reload} />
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
