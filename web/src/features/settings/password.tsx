import { listDevices, signInMethods, updateMe } from "@hubbub/sdk";
import { useState } from "react";
import { client, useMe } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { charsLeft } from "@/parts/account/account-rules.ts";
import { NewPasswordField } from "@/parts/account/new-password-field.tsx";
import { Button } from "@/ui/button.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel } from "@/ui/panel.tsx";
import { PasswordField } from "@/ui/password-field.tsx";
import { Switch } from "@/ui/switch.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./settings.module.css";

export function Password() {
    const me = useMe();
    const { value: devices, reload } = useLoaded("devices", () => listDevices(client.api));
    // Remounts the password fields after a change, to clear them.
    const [changes, setChanges] = useState(0);
    const hasPassword = useLoaded(`methods ${changes}`, () => signInMethods(client.api)).value?.password ?? true;
    const others = devices ? devices.length - 1 : null;
    const form = useForm({
        check: ({ password = "" }) => ({
            password: charsLeft(password) ? text("account.passwordError") : undefined,
        }),
        run: async ({ current_password, password = "", keep }) => {
            await updateMe(client.api, { current_password, password, keep_sessions: keep === "on" });
            setChanges(changes + 1);
            toast(text("password.done"));
            void reload();
        },
        explain: (refusal) => {
            const isWrong = refusal.code === "unauthorized" || refusal.field === "current_password";
            return isWrong || refusal.code === "forbidden" ? { current_password: text("password.wrong") } : undefined;
        },
    });
    return (
        <form {...form.props} key={changes} className={css.form}>
            <Panel isForm>
                {/* Tells password managers whose password it is. */}
                <input name="username" autoComplete="username" value={me?.name ?? ""} readOnly hidden />
                {hasPassword && (
                    <PasswordField
                        name="current_password"
                        label={text("password.current")}
                        error={form.errors.current_password}
                        autoComplete="current-password"
                        required
                    />
                )}
                <NewPasswordField name="password" label={text("password.new")} error={form.errors.password} />
                <Switch
                    name="keep"
                    label={text("password.keep")}
                    hint={others ? text("password.keepHint", { count: others }) : text("password.keepNone")}
                    disabled={others === 0}
                />
                <FormNote form={form} />
                <Button kind="primary" type="submit" busy={form.isBusy} className={css.start ?? ""}>
                    {text("password.submit")}
                </Button>
            </Panel>
        </form>
    );
}
