import { type Bot, createBot, deleteBot, listBots, type MadeBot, resetBot } from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { PermissionSwitches } from "@/parts/roles/permission-groups.tsx";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./community.module.css";
import type { SectionProps } from "./section-props.ts";
import type { Secrets } from "./shown-once.tsx";
import { ShownOnce } from "./shown-once.tsx";

export function Bots({ id, permissions: { may } }: SectionProps) {
    const { value, refusal, reload } = useLoaded(id, () => listBots(client.api, id));
    const [permissions, setPermissions] = useState<bigint | null>(null);
    const [made, showMade] = useState<Secrets | null>(null);
    const [confirming, setConfirming] = useState<{ kind: "reset" | "delete"; bot: Bot } | null>(null);
    const show = ({ user, access_token, secret }: MadeBot) => {
        showMade({
            title: user.display,
            hint: text("bots.tokenHint"),
            values: [
                [text("bots.token"), access_token],
                [text("webhooks.secret"), secret],
            ],
        });
        return reload();
    };
    return (
        <>
            <div className={css.buttons}>
                <Button kind="primary" onClick={() => setPermissions(0n)}>
                    {text("bots.create")}
                </Button>
            </div>
            <Panel>
                {!value && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
                {value?.length === 0 && <Row title="" hint={text("bots.none")} />}
                {value?.map((bot) => (
                    <Row
                        key={bot.user.id}
                        icon={<PersonAvatar id={bot.user.id} />}
                        title={bot.user.display}
                        hint={bot.paused ? text("bots.paused") : bot.commands.map(({ name }) => `/${name}`).join(" ")}
                    >
                        <Button kind="quiet" onClick={() => setConfirming({ kind: "reset", bot })}>
                            {text("bots.reset")}
                        </Button>
                        <Button
                            kind="quiet"
                            aria-label={text("webhooks.deleteOf", { name: bot.user.display })}
                            onClick={() => setConfirming({ kind: "delete", bot })}
                        >
                            {text("webhooks.delete")}
                        </Button>
                    </Row>
                ))}
            </Panel>
            {permissions !== null && (
                <Confirm
                    title={text("bots.create")}
                    action={text("webhooks.create")}
                    size="medium"
                    run={({ name = "" }) => createBot(client.api, id, name, `${permissions}`).then(show)}
                    onClose={() => setPermissions(null)}
                >
                    {(errors) => (
                        <>
                            <Field
                                name="name"
                                label={text("community.name")}
                                error={errors.name}
                                maxLength={100}
                                autoComplete="off"
                                required
                            />
                            {may("manageRoles") && (
                                <details>
                                    <summary>{text("bots.permissions")}</summary>
                                    <PermissionSwitches value={permissions} may={may} onChange={setPermissions} />
                                </details>
                            )}
                        </>
                    )}
                </Confirm>
            )}
            {confirming?.kind === "reset" && (
                <Confirm
                    title={text("bots.reset")}
                    action={text("bots.reset")}
                    run={() => resetBot(client.api, id, confirming.bot.user.id).then(show)}
                    onClose={() => setConfirming(null)}
                >
                    <p>{text("bots.resetAsk")}</p>
                </Confirm>
            )}
            {confirming?.kind === "delete" && (
                <Confirm
                    title={text("webhooks.deleteOf", { name: confirming.bot.user.display })}
                    action={text("webhooks.delete")}
                    isDanger
                    run={() => deleteBot(client.api, id, confirming.bot.user.id).then(reload)}
                    onClose={() => setConfirming(null)}
                >
                    <p>{text("webhooks.deleteAsk")}</p>
                </Confirm>
            )}
            {made && permissions === null && !confirming && <ShownOnce {...made} onClose={() => showMade(null)} />}
        </>
    );
}
