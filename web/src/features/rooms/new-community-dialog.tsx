import { createCommunity } from "@hubbub/sdk";
import { useLocation } from "wouter";
import { client } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { Button } from "@/ui/button.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import css from "./dialogs.module.css";

export default function NewCommunityDialog({ onClose }: { onClose: () => void }) {
    const [, navigate] = useLocation();
    const form = useForm({
        run: async ({ name = "", description = "" }) => {
            const body = { name: name.trim(), description: description.trim() };
            const community = await createCommunity(client.api, body);
            await client.directory.read(community.id);
            onClose();
            navigate(routes.community(community.id));
        },
    });
    return (
        <Dialog title={text("dialogs.newCommunity")} onClose={onClose}>
            <form {...form.props} className={css.form}>
                <p className={css.note}>{text("dialogs.newCommunityNote")}</p>
                <Field
                    label={text("dialogs.name")}
                    name="name"
                    maxLength={100}
                    autoComplete="off"
                    error={form.errors.name}
                    required
                />
                <Field
                    label={text("dialogs.description")}
                    name="description"
                    maxLength={1024}
                    autoComplete="off"
                    placeholder={text("dialogs.optional")}
                    error={form.errors.description}
                />
                <FormNote form={form} />
                <div className={css.actions}>
                    <Button onClick={onClose}>{text("common.cancel")}</Button>
                    <Button kind="primary" type="submit" busy={form.isBusy}>
                        {text("dialogs.create")}
                    </Button>
                </div>
            </form>
        </Dialog>
    );
}
