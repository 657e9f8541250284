import { acceptInvite } from "@hubbub/sdk";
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

/** The code at the end of a link, or the code itself. */
const codeOf = (link: string): string =>
    link
        .trim()
        .replace(/[/?#\s]+$/, "")
        .split("/")
        .pop() ?? "";

export default function JoinDialog({ onClose }: { onClose: () => void }) {
    const [, navigate] = useLocation();
    const form = useForm({
        run: async ({ link = "" }) => {
            // The page at a community's or room's URL has its own offer to join.
            const url = /\/(communities|rooms)\/\w[\w/]*/.exec(link)?.[0];
            if (url) {
                onClose();
                return navigate(url);
            }
            const { community } = await acceptInvite(client.api, codeOf(link));
            await client.directory.read(community.id);
            onClose();
            navigate(routes.community(community.id));
        },
        explain: ({ code }) => (code === "not_found" ? { link: text("dialogs.inviteGone") } : undefined),
    });
    return (
        <Dialog title={text("dialogs.join")} onClose={onClose}>
            <form {...form.props} className={css.form}>
                <Field
                    label={text("dialogs.inviteLink")}
                    hint={text("dialogs.inviteLinkHint")}
                    name="link"
                    placeholder={`${location.origin}/invite/…`}
                    autoComplete="off"
                    autoCapitalize="none"
                    spellCheck={false}
                    error={form.errors.link}
                    required
                />
                <FormNote form={form} />
                <div className={css.actions}>
                    <Button onClick={onClose}>{text("common.cancel")}</Button>
                    <Button kind="primary" type="submit" busy={form.isBusy}>
                        {text("dialogs.joinYes")}
                    </Button>
                </div>
            </form>
        </Dialog>
    );
}
