import type { InvitePreview } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { Link } from "wouter";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { signedIn } from "@/lib/session.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { AccountNameField } from "@/parts/account/account-name-field.tsx";
import { accountErrors, accountName, inviteCode, nameIsTaken } from "@/parts/account/account-rules.ts";
import { NewPasswordField } from "@/parts/account/new-password-field.tsx";
import { useSignInOptions } from "@/parts/account/sign-in-options.ts";
import { Button } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import css from "./auth-layout.module.css";
import { AuthLayout } from "./auth-layout.tsx";
import { DisplayNameField } from "./display-name-field.tsx";
import { nextUrl, withNext } from "./next-url.ts";
import { OtherMethods } from "./other-methods.tsx";
import { useDestination } from "./use-destination.ts";

export default function Register() {
    const given = new URLSearchParams(location.search).get("invite") ?? "";
    const invited = usePreview(given);
    const [hasInvite, setHasInvite] = useState(false);
    const next = nextUrl(location.search);
    const form = useForm({
        check: accountErrors,
        run: async ({ name = "", password = "", display = "", invite = given }) => {
            const code = inviteCode(invite);
            const shown = display.trim();
            await client.api.register({
                name: accountName(name),
                password,
                ...(shown ? { display: shown } : {}),
                ...(code ? { invite: code } : {}),
            });
            navigate(invited ? routes.community(invited.community.id) : next, { replace: true });
            signedIn();
        },
        explain: (refusal, values) => {
            if (refusal.code === "registration_closed" && refusal.field !== "invite") {
                return { form: text("register.closed") };
            }
            if (refusal.code === "registration_closed" || refusal.code === "not_found") {
                setHasInvite(true);
                return { invite: text(values.invite || given ? "register.inviteOver" : "register.inviteNeeded") };
            }
            return nameIsTaken(refusal, values);
        },
    });
    const { providers } = useSignInOptions();
    const destination = useDestination(next);
    const community = invited?.community.name ?? destination ?? "";
    const lead = invited ? "register.introInvite" : destination ? "register.introCommunity" : "register.intro";
    return (
        <AuthLayout title={text("register.title")} lead={text(lead, { community })}>
            <form {...form.props} className={css.form}>
                <DisplayNameField error={form.errors.display} />
                <AccountNameField error={form.errors.name} />
                <NewPasswordField name="password" label={text("signIn.password")} error={form.errors.password} />
                {hasInvite && (
                    <Field
                        name="invite"
                        label={text("register.invite")}
                        hint={text("register.inviteHint")}
                        error={form.errors.invite}
                        defaultValue={given}
                        autoComplete="off"
                        autoCapitalize="none"
                        spellCheck={false}
                    />
                )}
                <FormNote form={form} />
                <Button kind="primary" type="submit" busy={form.isBusy}>
                    {text("register.submit")}
                </Button>
            </form>
            <OtherMethods
                providers={providers}
                next={invited ? routes.community(invited.community.id) : next}
                invite={given}
            />
            <div className={css.more}>
                {!hasInvite && !given && (
                    <button type="button" className={css.link} onClick={() => setHasInvite(true)}>
                        {text("register.haveInvite")}
                    </button>
                )}
                <p>
                    {text("register.haveAccount")}{" "}
                    <Link href={withNext(routes.signIn, given ? routes.invite(given) : next)}>
                        {text("signIn.submit")}
                    </Link>
                </p>
            </div>
        </AuthLayout>
    );
}

/** The community of an invite, for the greeting. The invite is validated when it is used. */
function usePreview(code: string): InvitePreview | null {
    const [preview, setPreview] = useState<InvitePreview | null>(null);
    useEffect(() => {
        if (code) void client.api.previewInvite(code).then(setPreview, () => {});
    }, [code]);
    return preview;
}
