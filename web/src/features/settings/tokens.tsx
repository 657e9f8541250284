import { createToken, listTokens, type MadeToken, revokeToken, type Token } from "@hubbub/sdk";
import { useState } from "react";
import { agoOf } from "@/lib/ago.ts";
import { client } from "@/lib/client.ts";
import { shortDateOf } from "@/lib/format.ts";
import { LiveText } from "@/lib/live-text.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { CopyField } from "@/ui/copy-field.tsx";
import { Field, Select } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./settings.module.css";

/** The server lets none live for more than a year. */
const DAYS = [7, 30, 90, 365];
const DAY_MS = 86_400_000;

export function Tokens() {
    const { value, refusal, reload, change } = useLoaded("tokens", () => listTokens(client.api));
    const [made, setMade] = useState<MadeToken | null>(null);
    const [confirming, setConfirming] = useState<Token | null>(null);
    return (
        <>
            {made ? (
                <Panel>
                    <div className={css.made} role="status">
                        <p>{text("tokens.made", { name: made.name })}</p>
                        <CopyField label={made.name} value={made.access_token} />
                        <Button onClick={() => setMade(null)}>{text("tokens.done")}</Button>
                    </div>
                </Panel>
            ) : (
                <NewToken
                    onMade={(token) => {
                        setMade(token);
                        change((known) => [...known, token]);
                    }}
                />
            )}
            <Panel title={text("tokens.yours")}>
                {value?.map((token) => (
                    <Row key={token.id} title={token.name} hint={<LiveText words={() => factsOf(token)} />}>
                        <Button
                            kind="quiet"
                            onClick={() => setConfirming(token)}
                            aria-label={text("tokens.revokeOf", { name: token.name })}
                        >
                            {text("tokens.revoke")}
                        </Button>
                    </Row>
                ))}
                {value?.length === 0 && <Row title="" hint={text("tokens.none")} />}
                {!value && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
            </Panel>
            {confirming && (
                <Confirm
                    title={text("tokens.revokeOf", { name: confirming.name })}
                    action={text("tokens.revoke")}
                    isDanger
                    run={async () => {
                        await revokeToken(client.api, confirming.id);
                        change((known) => known.filter((token) => token.id !== confirming.id));
                    }}
                    onClose={() => setConfirming(null)}
                >
                    <p>{text("tokens.revokeAsk")}</p>
                </Confirm>
            )}
        </>
    );
}

function factsOf({ expires_at, used_at, created_at }: Token): string {
    const isOver = new Date(expires_at).getTime() < Date.now();
    const end = text(isOver ? "tokens.over" : "tokens.until", { date: shortDateOf(expires_at) });
    return used_at > created_at ? `${end} · ${text("tokens.used", { ago: agoOf(used_at) })}` : end;
}

function NewToken({ onMade }: { onMade: (token: MadeToken) => void }) {
    const form = useForm({
        run: async ({ name = "", days }) => {
            const expires_at = new Date(Date.now() + Number(days) * DAY_MS - 60_000).toISOString();
            onMade(await createToken(client.api, { name: name.trim(), expires_at }));
        },
    });
    return (
        <form {...form.props}>
            <Panel title={text("tokens.make")} isForm>
                <div className={css.inline}>
                    <Field
                        name="name"
                        label={text("tokens.name")}
                        placeholder={text("tokens.placeholder")}
                        error={form.errors.name}
                        autoComplete="off"
                        maxLength={100}
                        required
                    />
                    <Select name="days" label={text("tokens.ends")} defaultValue="90" error={form.errors.expires_at}>
                        {DAYS.map((days) => (
                            <option key={days} value={days}>
                                {text("tokens.days", { count: days })}
                            </option>
                        ))}
                    </Select>
                    <Button kind="primary" type="submit" busy={form.isBusy}>
                        {text("tokens.submit")}
                    </Button>
                </div>
                <FormNote form={form} />
            </Panel>
        </form>
    );
}
