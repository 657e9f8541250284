import {
    type AutomodRule,
    type AutomodSettings,
    deleteAutomodRule,
    listAutomodRules,
    replaceAutomodRule,
} from "@hubbub/sdk";
import { Pencil, Plus, Trash2 } from "lucide-react";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { ReasonField } from "@/parts/moderation/fields.tsx";
import { attempt } from "@/ui/attempt.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { Switch } from "@/ui/switch.tsx";
import type { SectionProps } from "../section-props.ts";
import css from "./automod.module.css";
import { AutomodDialog, type EditedRule } from "./automod-dialog.tsx";
import { PRESETS } from "./automod-presets.ts";

export function Automod({ id }: SectionProps) {
    const { value: rules, refusal, reload } = useLoaded(id, () => listAutomodRules(client.api, id));
    const [edited, edit] = useState<EditedRule | null>(null);
    const [confirming, setConfirming] = useState<AutomodRule | null>(null);
    if (!rules) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    const presets = PRESETS.map((preset) => ({ ...preset, name: text(`automodPreset.${preset.id}`) })).filter(
        ({ name }) => !rules.some(({ settings }) => settings.name === name),
    );
    const row = (rule: AutomodRule) => {
        const { name = "", enabled = false } = rule.settings;
        // The reload also resets the switch after a refusal.
        const turn = (enabled: boolean) =>
            replaceAutomodRule(client.api, id, { ...rule, settings: { ...rule.settings, enabled } }).finally(reload);
        return (
            <div key={rule.id} className={css.rule}>
                <Switch
                    label={<bdi>{name}</bdi>}
                    hint={summaryOf(rule.settings)}
                    checked={enabled}
                    onChange={(event) => attempt(turn(event.currentTarget.checked))}
                />
                <IconButton
                    label={text("automod.editOf", { name })}
                    icon={<Pencil size={16} />}
                    onClick={() => edit(rule)}
                />
                <IconButton
                    label={text("automod.deleteOf", { name })}
                    icon={<Trash2 size={16} />}
                    onClick={() => setConfirming(rule)}
                />
            </div>
        );
    };
    return (
        <>
            <Panel
                title={text("automod.rules")}
                action={
                    <Button kind="primary" onClick={() => edit({ settings: {} })}>
                        <Plus size={16} />
                        {text("automod.new")}
                    </Button>
                }
            >
                {rules.map(row)}
                {!rules.length && <Row title="" hint={text("automod.none")} />}
            </Panel>
            {presets.length > 0 && (
                <Panel title={text("automod.presets")} hint={text("automod.presetsHint")}>
                    <div className={css.presets}>
                        {presets.map(({ id, Icon, name, settings }) => (
                            <button key={id} type="button" onClick={() => edit({ settings: { ...settings, name } })}>
                                <Icon size={36} />
                                <b>{name}</b>
                                <span>{text(`automodPreset.${id}Hint`)}</span>
                            </button>
                        ))}
                    </div>
                </Panel>
            )}
            {edited && <AutomodDialog community={id} rule={edited} onSaved={reload} onClose={() => edit(null)} />}
            {confirming && (
                <Confirm
                    title={text("automod.deleteOf", { name: confirming.settings.name ?? "" })}
                    action={text("forms.delete")}
                    isDanger
                    run={({ reason }) => deleteAutomodRule(client.api, id, confirming.id, reason).then(reload)}
                    onClose={() => setConfirming(null)}
                >
                    {(errors) => <ReasonField errors={errors} />}
                </Confirm>
            )}
        </>
    );
}

function summaryOf({ words, patterns, mentions_max, repeats_max, links, action = "block" }: AutomodSettings): string {
    const conditions = [
        words?.length && text("automod.wordCount", { count: words.length }),
        patterns?.length && text("automod.patternCount", { count: patterns.length }),
        typeof mentions_max === "number" && text("automod.mentionCount", { count: mentions_max }),
        typeof repeats_max === "number" && text("automod.repeatCount", { count: repeats_max }),
        links && text("automod.links"),
    ];
    return [...conditions, text(`automod.${action}`)].filter(Boolean).join(" · ");
}
