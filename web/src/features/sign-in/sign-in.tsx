import { Link } from "wouter";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { signedIn, useSession } from "@/lib/session.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useIsStoreAway } from "@/lib/use-is-store-away.ts";
import { useSignInOptions } from "@/parts/account/sign-in-options.ts";
import { Button } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { PasswordField } from "@/ui/password-field.tsx";
import css from "./auth-layout.module.css";
import { AuthLayout } from "./auth-layout.tsx";
import { CodeField, explainCode } from "./code-field.tsx";
import { nextUrl, withNext } from "./next-url.ts";
import { OtherMethods, PasskeyButton } from "./other-methods.tsx";
import { useDestination } from "./use-destination.ts";

/** Shown at any URL while signed out. After signing in, the requested page replaces it. */
export function SignIn() {
    const hasEnded = useSession() === "ended";
    const isAsked = location.pathname !== routes.signIn;
    const next = isAsked ? location.pathname + location.search : nextUrl(location.search);
    const { providers, mail } = useSignInOptions();
    const enter = () => {
        if (!isAsked) navigate(next, { replace: true });
        signedIn();
    };
    const form = useForm({
        run: ({ name = "", password = "", totp }) =>
            client.api.signIn({ name: name.trim(), password, ...(totp ? { totp } : {}) }).then(enter),
        explain: (refusal, values) => {
            const { name = "", password = "" } = values;
            if (refusal.field === "totp") return explainCode(refusal, values);
            if (refusal.code === "unauthorized") return { password: text("signIn.error") };
            if (refusal.code !== "password_change_required") return undefined;
            navigate(`/reset#${name.trim()}:${password}`);
            return {};
        },
    });
    const community = useDestination(next) ?? "";
    const lead = community ? "signIn.introCommunity" : next === routes.home ? "signIn.intro" : "signIn.introUrl";
    const notice = useIsStoreAway(true) ? "banners.storeAway" : hasEnded ? "error.signedOut" : null;
    return (
        <AuthLayout title={text("signIn.title")} lead={text(notice ?? lead, { community })}>
            <form {...form.props} className={css.form}>
                <Field
                    name="name"
                    label={text("signIn.name")}
                    error={form.errors.name}
                    autoComplete="username"
                    autoCapitalize="none"
                    autoCorrect="off"
                    spellCheck={false}
                    required
                />
                <PasswordField
                    name="password"
                    label={text("signIn.password")}
                    error={form.errors.password}
                    autoComplete="current-password"
                    required
                />
                <CodeField error={form.errors.totp} />
                <FormNote form={form} />
                <Button kind="primary" type="submit" busy={form.isBusy}>
                    {text("signIn.submit")}
                </Button>
            </form>
            <OtherMethods providers={providers} next={next} />
            <PasskeyButton onSignedIn={enter} />
            <div className={css.more}>
                <p>
                    {text("signIn.new")} <Link href={withNext(routes.register, next)}>{text("signIn.toRegister")}</Link>
                </p>
                {mail ? (
                    <>
                        <Link href="/mail#forgotten">{text("signIn.forgotten")}</Link>
                        <Link href="/mail#moved">{text("mail.movedLink")}</Link>
                    </>
                ) : (
                    <details>
                        <summary>{text("signIn.forgotten")}</summary>
                        <p>{text("signIn.forgottenHelp")}</p>
                    </details>
                )}
            </div>
        </AuthLayout>
    );
}
