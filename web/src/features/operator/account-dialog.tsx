import {
    type Account,
    createAccount,
    demoteAccount,
    disableAccount,
    type PasswordReset,
    promoteAccount,
    resetPassword,
} from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { momentOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { AccountNameField } from "@/parts/account/account-name-field.tsx";
import { accountErrors, accountName, nameIsTaken } from "@/parts/account/account-rules.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { CopyField } from "@/ui/copy-field.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import css from "./operator.module.css";

export type AccountAction = { what: "create" } | { what: "reset" | "disable" | "promote" | "demote"; account: Account };

interface AccountDialogProps {
    confirming: AccountAction;
    onChanged: (account: Account) => void;
    onClose: () => void;
}

export function AccountDialog({ confirming, onChanged, onClose }: AccountDialogProps) {
    const [reset, setReset] = useState<PasswordReset | null>(null);
    if (reset) return <LinkToPass reset={reset} onClose={onClose} />;
    if (confirming.what === "create") {
        return (
            <NewAccount
                onMade={(made) => {
                    onChanged(made);
                    setReset(made);
                }}
                onClose={onClose}
            />
        );
    }
    const { what, account } = confirming;
    const name = account.display;
    if (what === "reset") {
        return <ResetForm account={account} onDone={setReset} onClose={onClose} />;
    }
    if (what === "promote") {
        return (
            <Confirm
                title={text("accounts.promoteOf", { name })}
                action={text("accounts.promote")}
                run={async () => onChanged(await promoteAccount(client.api, account.id))}
                onClose={onClose}
            >
                <p>{text("accounts.promoteAsk")}</p>
            </Confirm>
        );
    }
    const isDisable = what === "disable";
    const change = isDisable ? disableAccount : demoteAccount;
    return (
        <Confirm
            title={text(isDisable ? "accounts.disableOf" : "accounts.demoteOf", { name })}
            action={text(isDisable ? "accounts.disable" : "accounts.demote")}
            isDanger
            run={async ({ successor = "" }) =>
                onChanged(await change(client.api, account.id, accountName(successor) || undefined))
            }
            onClose={onClose}
        >
            {(errors) => (
                <>
                    <p>{text(isDisable ? "accounts.disableAsk" : "accounts.demoteAsk")}</p>
                    <Field
                        name="successor"
                        label={text("accounts.successor")}
                        hint={text(isDisable ? "accounts.successorDisable" : "accounts.successorDemote")}
                        error={errors.successor}
                        autoComplete="off"
                        autoCapitalize="none"
                        spellCheck={false}
                    />
                </>
            )}
        </Confirm>
    );
}

interface ResetFormProps {
    account: Account;
    onDone: (reset: PasswordReset) => void;
    onClose: () => void;
}

function ResetForm({ account, onDone, onClose }: ResetFormProps) {
    const form = useForm({ run: async () => onDone(await resetPassword(client.api, account.id)) });
    return (
        <Dialog title={text("accounts.resetOf", { name: account.display })} size="small" onClose={onClose}>
            <form {...form.props} className={css.form}>
                <p>{text("accounts.resetAsk")}</p>
                <FormNote form={form} />
                <Button kind="primary" type="submit" busy={form.isBusy}>
                    {text("accounts.reset")}
                </Button>
            </form>
        </Dialog>
    );
}

/** Creates an account without a password. Its user sets one through a link. */
function NewAccount({ onMade, onClose }: { onMade: (made: PasswordReset) => void; onClose: () => void }) {
    const form = useForm({
        check: accountErrors,
        run: async ({ name = "", display = "" }) => {
            const shown = display.trim();
            const account = await createAccount(client.api, {
                name: accountName(name),
                ...(shown ? { display: shown } : {}),
            });
            onMade(await resetPassword(client.api, account.id));
        },
        explain: nameIsTaken,
    });
    return (
        <Dialog title={text("accounts.new")} size="small" onClose={onClose}>
            <form {...form.props} className={css.form}>
                <p>{text("accounts.newHint")}</p>
                <AccountNameField error={form.errors.name} />
                <Field
                    name="display"
                    label={text("accounts.display")}
                    error={form.errors.display}
                    autoComplete="off"
                    maxLength={100}
                />
                <FormNote form={form} />
                <Button kind="primary" type="submit" busy={form.isBusy}>
                    {text("accounts.create")}
                </Button>
            </form>
        </Dialog>
    );
}

function LinkToPass({ reset, onClose }: { reset: PasswordReset; onClose: () => void }) {
    const date = reset.expires_at ? momentOf(reset.expires_at) : "";
    return (
        <Dialog
            title={text("accounts.linkFor", { name: reset.display })}
            size="small"
            onClose={onClose}
            actions={<Button onClick={onClose}>{text("accounts.done")}</Button>}
        >
            <p>{text("accounts.resetDone", { name: reset.display, date })}</p>
            <CopyField label={text("accounts.reset")} value={location.origin + (reset.path ?? "")} />
        </Dialog>
    );
}
