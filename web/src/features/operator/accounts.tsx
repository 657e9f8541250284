import { type Account, enableAccount, listAccounts, type Page } from "@hubbub/sdk";
import { Ellipsis, Plus } from "lucide-react";
import { useDeferredValue, useState } from "react";
import { client, useMe } from "@/lib/client.ts";
import { shortDateOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { attempt } from "@/ui/attempt.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { Button, IconButton } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import { Menu } from "@/ui/menu.tsx";
import { Badge, Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { type AccountAction, AccountDialog } from "./account-dialog.tsx";
import css from "./operator.module.css";

export function Accounts() {
    const { value, refusal, reload, change } = useLoaded<Page<Account>>("accounts", () => listAccounts(client.api));
    const [typed, setTyped] = useState("");
    const query = useDeferredValue(typed.trim().toLowerCase());
    // The server finds accounts by their whole name, also those that are not in the list yet.
    const exact = useLoaded(query, async () => (query ? (await listAccounts(client.api, query)).items : []));
    const [confirming, requestAction] = useState<AccountAction | null>(null);

    const isFound = ({ name, display, email }: Account) =>
        [name, display, email ?? ""].some((words) => words.toLowerCase().includes(query));
    const known = value?.items.filter(isFound) ?? [];
    const others = exact.value?.filter(({ id }) => !known.some((account) => account.id === id)) ?? [];
    const accounts = [...others, ...known];

    const changed = (account: Account) => {
        const isKnown = value?.items.some(({ id }) => id === account.id);
        change((page) => ({
            ...page,
            items: isKnown
                ? page.items.map((one) => (one.id === account.id ? account : one))
                : [account, ...page.items],
        }));
        void exact.reload();
    };
    const more = async () => {
        const next = await listAccounts(client.api, undefined, value?.next);
        change((page) => ({ ...next, items: [...page.items, ...next.items] }));
    };
    return (
        <>
            <div className={css.top}>
                <Field
                    type="search"
                    label={text("accounts.find")}
                    hint={text("accounts.findHint")}
                    value={typed}
                    onChange={(event) => setTyped(event.currentTarget.value)}
                    autoComplete="off"
                    autoCapitalize="none"
                />
                <Button kind="primary" onClick={() => requestAction({ what: "create" })}>
                    <Plus size={16} />
                    {text("accounts.new")}
                </Button>
            </div>
            <Panel>
                {accounts.map((account) => (
                    <AccountRow
                        key={account.id}
                        account={account}
                        requestAction={(what) => requestAction({ what, account })}
                        onEnable={() => attempt(enableAccount(client.api, account.id).then(changed))}
                    />
                ))}
                {value && !accounts.length && <Row title="" hint={text("accounts.none")} />}
                {!value && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
            </Panel>
            {value?.next && !query && (
                <Button className={css.more ?? ""} onClick={() => attempt(more())}>
                    {text("forms.more")}
                </Button>
            )}
            {confirming && (
                <AccountDialog confirming={confirming} onChanged={changed} onClose={() => requestAction(null)} />
            )}
        </>
    );
}

interface AccountRowProps {
    account: Account;
    requestAction: (what: "reset" | "disable" | "promote" | "demote") => void;
    onEnable: () => void;
}

function AccountRow({ account, requestAction, onEnable }: AccountRowProps) {
    const { id, name, display, email, owner, disabled, imported, created_at } = account;
    const isMe = useMe()?.id === id;
    const actions = text("accounts.actions", { name: display });
    return (
        <Row
            icon={<Avatar id={id} name={display} size={36} />}
            title={
                <>
                    {display}
                    {isMe && <Badge>{text("accounts.you")}</Badge>}
                    {owner && <Badge kind="accent">{text("accounts.owner")}</Badge>}
                    {disabled && <Badge kind="danger">{text("accounts.disabled")}</Badge>}
                    {imported && <Badge>{text("accounts.imported")}</Badge>}
                </>
            }
            hint={[`@${name}`, email, shortDateOf(created_at)].filter(Boolean).join(" · ")}
        >
            <Menu
                label={actions}
                items={[
                    { label: text("accounts.reset"), run: () => requestAction("reset") },
                    owner
                        ? { label: text("accounts.demote"), run: () => requestAction("demote") }
                        : { label: text("accounts.promote"), run: () => requestAction("promote") },
                    null,
                    disabled
                        ? { label: text("accounts.enable"), run: onEnable }
                        : { label: text("accounts.disable"), danger: true, run: () => requestAction("disable") },
                ]}
                trigger={(props) => <IconButton label={actions} icon={<Ellipsis size={18} />} {...props} />}
            />
        </Row>
    );
}
