import { Link } from "wouter";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { signedIn } from "@/lib/session.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { charsLeft } from "@/parts/account/account-rules.ts";
import { NewPasswordField } from "@/parts/account/new-password-field.tsx";
import { Button } from "@/ui/button.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import css from "./auth-layout.module.css";
import { AuthLayout } from "./auth-layout.tsx";
import { CodeField, explainCode } from "./code-field.tsx";

/** `/reset#NAME:PASSWORD`, a link from an operator. Its one-time password is only good for choosing a new one. */
export default function NewPassword() {
    const [, name = "", password = ""] = /^#([^:]+):(.+)$/.exec(location.hash) ?? [];
    const form = useForm({
        check: ({ new_password = "" }) => ({
            new_password: charsLeft(new_password) ? text("account.passwordError") : undefined,
        }),
        run: async ({ new_password = "", totp }) => {
            await client.api.replacePassword({ name, password, new_password, ...(totp ? { totp } : {}) });
            navigate(routes.home, { replace: true });
            signedIn();
        },
        explain: (refusal, values) =>
            explainCode(refusal, values) ??
            (refusal.code === "unauthorized" ? { form: text("reset.over") } : undefined),
    });
    if (!name) {
        return (
            <AuthLayout title={text("reset.title")} lead={text("reset.noLink")}>
                <div className={css.form}>
                    <Link href={routes.home} className={css.button}>
                        {text("setUp.toSignIn")}
                    </Link>
                </div>
            </AuthLayout>
        );
    }
    return (
        <AuthLayout title={text("reset.title")} lead={text("reset.intro", { name })}>
            <form {...form.props} className={css.form}>
                {/* Tells password managers whose password it is. */}
                <input name="username" autoComplete="username" value={name} readOnly hidden />
                <NewPasswordField name="new_password" label={text("reset.field")} error={form.errors.new_password} />
                <CodeField error={form.errors.totp} />
                <FormNote form={form} />
                <Button kind="primary" type="submit" busy={form.isBusy}>
                    {text("reset.submit")}
                </Button>
            </form>
        </AuthLayout>
    );
}
