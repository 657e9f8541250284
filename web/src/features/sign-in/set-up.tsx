import { createCommunity } from "@hubbub/sdk";
import { useState } from "react";
import { Link } from "wouter";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { signedIn } from "@/lib/session.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { AccountNameField } from "@/parts/account/account-name-field.tsx";
import { accountErrors, accountName } from "@/parts/account/account-rules.ts";
import { NewPasswordField } from "@/parts/account/new-password-field.tsx";
import { Button } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import css from "./auth-layout.module.css";
import { AuthLayout } from "./auth-layout.tsx";
import { DisplayNameField } from "./display-name-field.tsx";

/** `/setup#TOKEN`, the link that a new server prints: the owner's account, then a first community. */
export default function SetUp() {
    const [hasAccount, setHasAccount] = useState(false);
    const token = location.hash.slice(1);
    if (hasAccount) return <FirstCommunity />;
    if (token) return <OwnerAccount token={token} done={() => setHasAccount(true)} />;
    return (
        <AuthLayout title={text("setUp.title")} lead={text("setUp.noToken")}>
            <div className={css.form}>
                <Link href={routes.home} className={css.button}>
                    {text("setUp.toSignIn")}
                </Link>
            </div>
        </AuthLayout>
    );
}

function OwnerAccount({ token, done }: { token: string; done: () => void }) {
    const form = useForm({
        check: accountErrors,
        run: async ({ name = "", password = "", display = "" }) => {
            const shown = display.trim();
            await client.api.setUp({ token, name: accountName(name), password, ...(shown ? { display: shown } : {}) });
            signedIn();
            done();
        },
        explain: ({ code }) => (code === "unauthorized" ? { form: text("setUp.used") } : undefined),
    });
    return (
        <AuthLayout title={text("setUp.title")} eyebrow={text("setUp.step", { step: 1 })} lead={text("setUp.intro")}>
            <form {...form.props} className={css.form}>
                <DisplayNameField error={form.errors.display} />
                <AccountNameField error={form.errors.name} />
                <NewPasswordField name="password" label={text("signIn.password")} error={form.errors.password} />
                <FormNote form={form} />
                <Button kind="primary" type="submit" busy={form.isBusy}>
                    {text("setUp.submit")}
                </Button>
            </form>
        </AuthLayout>
    );
}

function FirstCommunity() {
    const form = useForm({
        run: async ({ name = "", description = "" }) => {
            const community = await createCommunity(client.api, {
                name: name.trim(),
                description: description.trim(),
            });
            await client.directory.read(community.id);
            navigate(routes.community(community.id), { replace: true });
        },
    });
    return (
        <AuthLayout
            key="community"
            title={text("setUp.communityTitle")}
            eyebrow={text("setUp.step", { step: 2 })}
            lead={text("setUp.communityIntro")}
        >
            <form {...form.props} className={css.form}>
                <Field
                    name="name"
                    label={text("setUp.communityName")}
                    error={form.errors.name}
                    placeholder="Rivermouth"
                    autoComplete="off"
                    maxLength={100}
                    required
                />
                <Field
                    name="description"
                    label={text("setUp.communityAbout")}
                    hint={text("setUp.communityAboutHint")}
                    error={form.errors.description}
                    autoComplete="off"
                    maxLength={1024}
                />
                <FormNote form={form} />
                <Button kind="primary" type="submit" busy={form.isBusy}>
                    {text("setUp.create")}
                </Button>
                <Link href={routes.home} className={css.plain} replace>
                    {text("setUp.later")}
                </Link>
            </form>
        </AuthLayout>
    );
}
