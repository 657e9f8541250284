import type { CommunityId } from "@hubbub/sdk";
import { mailInvite } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { language } from "@/lib/text/language.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useSignInOptions } from "@/parts/account/sign-in-options.ts";
import { Button } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./dialogs.module.css";

/** Mails the displayed invite. Renders nothing if the server cannot send mail. */
export function InviteByMail({ community, code }: { community: CommunityId; code: string }) {
    const { mail } = useSignInOptions();
    const form = useForm({
        run: async ({ email = "" }) => {
            await mailInvite(client.api, community, code, { email, language: language() });
            toast(text("mail.sent", { address: email }));
            form.reset();
        },
    });
    if (!mail) return null;
    return (
        <form {...form.props} className={css.link}>
            <Field
                name="email"
                type="email"
                label={text("mail.invite")}
                error={form.errors.email}
                autoComplete="off"
                required
                end={
                    <Button type="submit" className={css.copy ?? ""} busy={form.isBusy}>
                        {text("mail.sendAll")}
                    </Button>
                }
            />
            <FormNote form={form} />
        </form>
    );
}
