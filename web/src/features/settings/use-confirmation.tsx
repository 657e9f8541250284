import { asRefusal, confirmPassword } from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { attempt } from "@/ui/attempt.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { PasswordField } from "@/ui/password-field.tsx";
import { toast } from "@/ui/toasts.tsx";

type Action = () => Promise<unknown>;

/** Runs changes to sign-in methods. If the server requires the password first, `dialog` prompts for it. */
export function useConfirmation(hasPassword = true) {
    const [waiting, setWaiting] = useState<{ action: Action } | null>(null);
    const guarded = (action: Action) =>
        action().catch((error) => {
            if (asRefusal(error).code !== "confirmation_required") throw error;
            if (hasPassword) setWaiting({ action });
            else toast(text("security.signInAgain"));
        });
    const dialog = waiting && (
        <Confirm
            title={text("security.confirm")}
            action={text("security.continue")}
            run={({ password = "" }) => confirmPassword(client.api, password).then(() => attempt(waiting.action()))}
            onClose={() => setWaiting(null)}
        >
            {(errors) => (
                <PasswordField
                    name="password"
                    label={text("signIn.password")}
                    error={errors.password}
                    autoComplete="current-password"
                    required
                />
            )}
        </Confirm>
    );
    return { guarded, dialog };
}
