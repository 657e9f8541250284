import { type AutomodRule, deleteAutomodRule, listAutomodRules, replaceAutomodRule } from "@hubbub/sdk";
import { Pencil, Plus, Trash2 } from "lucide-react";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { ReasonField } from "@/parts/moderation/fields.tsx";
import { attempt } from "@/ui/attempt.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Badge, Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import type { SectionProps } from "../section-props.ts";
import { AutomodDialog } from "./automod-dialog.tsx";

export function Automod({ id }: SectionProps) {
    const { value: rules, refusal, reload } = useLoaded(id, () => listAutomodRules(client.api, id));
    const [edited, edit] = useState<AutomodRule | "new" | null>(null);
    const [asked, ask] = useState<AutomodRule | null>(null);
    const row = (rule: AutomodRule) => {
        const { name = "", enabled, action = "block" } = rule.settings;
        const switched = { ...rule, settings: { ...rule.settings, enabled: !enabled } };
        return (
            <Row
                key={rule.id}
                title={
                    <>
                        <bdi>{name}</bdi>
                        <Badge kind={enabled ? "ok" : "plain"}>{text(enabled ? "automod.on" : "automod.off")}</Badge>
                    </>
                }
                hint={text(`automod.${action}`)}
            >
                <Button kind="quiet" onClick={() => attempt(replaceAutomodRule(client.api, id, switched).then(reload))}>
                    {text(enabled ? "automod.switchOff" : "automod.switchOn")}
                </Button>
                <IconButton
                    label={text("forms.deleteOf", { name })}
                    icon={<Trash2 size={16} />}
                    onClick={() => ask(rule)}
                />
                <IconButton
                    label={text("forms.editOf", { name })}
                    icon={<Pencil size={16} />}
                    onClick={() => edit(rule)}
                />
            </Row>
        );
    };
    return (
        <>
            <Panel
                action={
                    <Button kind="primary" onClick={() => edit("new")}>
                        <Plus size={16} />
                        {text("automod.new")}
                    </Button>
                }
            >
                {rules?.map(row) ?? (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
                {rules?.length === 0 && <Row title="" hint={text("automod.none")} />}
            </Panel>
            {edited && (
                <AutomodDialog
                    community={id}
                    rule={edited === "new" ? null : edited}
                    onSaved={reload}
                    onClose={() => edit(null)}
                />
            )}
            {asked && (
                <Confirm
                    title={text("forms.deleteOf", { name: asked.settings.name ?? "" })}
                    action={text("forms.delete")}
                    isDanger
                    run={({ reason }) => deleteAutomodRule(client.api, id, asked.id, reason).then(reload)}
                    onClose={() => ask(null)}
                >
                    {(errors) => <ReasonField errors={errors} />}
                </Confirm>
            )}
        </>
    );
}
