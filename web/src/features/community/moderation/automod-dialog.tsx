import {
    type AutomodRule,
    type AutomodSettings,
    type CommunityId,
    createAutomodRule,
    replaceAutomodRule,
} from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { durationOf, MINUTE } from "@/lib/duration.ts";
import { type OmitNull, omitNull } from "@/lib/omit-null.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { ReasonField } from "@/parts/moderation/fields.tsx";
import { TIMEOUTS } from "@/parts/moderation/sanctions.tsx";
import { useRoles } from "@/parts/roles/use-roles.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Field, Select, TextArea } from "@/ui/field.tsx";
import { MultiSelect } from "@/ui/multi-select.tsx";
import { Switch } from "@/ui/switch.tsx";
import { useCommunityRooms } from "../use-community-rooms.ts";
import css from "./automod.module.css";
import { DryRun } from "./automod-dry-run.tsx";

const ACTIONS = ["alert", "block", "timeout"] as const;

type Limit = "mentions_max" | "repeats_max" | "timeout_s";
/** A rule in the form, where a limit that is not set is null. */
type Draft = Omit<Required<OmitNull<AutomodSettings>>, Limit> & Record<Limit, number | null>;

const NEW_RULE: Draft = {
    name: "",
    enabled: true,
    words: [],
    patterns: [],
    allowed_words: [],
    mentions_max: null,
    repeats_max: null,
    links: false,
    allowed_domains: [],
    action: "block",
    timeout_s: null,
    exempt_roles: [],
    exempt_rooms: [],
};

/** A saved rule, or the settings that a new one starts with. */
export type EditedRule = AutomodRule | { settings: AutomodSettings };

interface AutomodDialogProps {
    community: CommunityId;
    rule: EditedRule;
    onSaved: () => Promise<void>;
    onClose: () => void;
}

export function AutomodDialog({ community, rule, onSaved, onClose }: AutomodDialogProps) {
    const [initial] = useState<Draft>({ ...NEW_RULE, ...omitNull(rule.settings) });
    const [settings, setSettings] = useState(initial);
    const change = (changes: Partial<Draft>) => setSettings((before) => ({ ...before, ...changes }));
    // Self-assignable roles cannot be exempt. What is exempt already stays listed, so that it can be removed.
    const roles = (useRoles(community) ?? []).filter(
        ({ id, self_assignable }) => (id !== community && !self_assignable) || settings.exempt_roles.includes(id),
    );
    const rooms = useCommunityRooms(community)
        .filter(({ id, archived }) => !archived || settings.exempt_rooms.includes(id))
        .map(({ id, name }) => ({ id, name: `#${name}` }));
    const save = async ({ reason }: Values) => {
        if ("id" in rule)
            await replaceAutomodRule(client.api, community, { ...rule, settings: omitNull(settings) }, reason);
        else await createAutomodRule(client.api, community, omitNull(settings), reason);
        await onSaved();
    };
    const lines = (field: "words" | "patterns" | "allowed_words" | "allowed_domains") => (
        <TextArea
            label={text(`automod.${field}`)}
            hint={text(`automod.${field}Hint`)}
            defaultValue={initial[field].join("\n")}
            rows={field === "words" ? 3 : 2}
            spellCheck={false}
            autoCapitalize="none"
            onChange={({ currentTarget }) => change({ [field]: linesOf(currentTarget.value) })}
        />
    );
    const limit = (field: "mentions_max" | "repeats_max") => (
        <Field
            type="number"
            min={0}
            hint={text(`automod.${field}Hint`)}
            label={text(`automod.${field}`)}
            placeholder={text("automod.noLimit")}
            defaultValue={initial[field] ?? ""}
            onChange={({ currentTarget: { value } }) => change({ [field]: value ? Number(value) : null })}
        />
    );
    return (
        <Confirm
            title={"id" in rule ? text("automod.editOf", { name: initial.name }) : text("automod.new")}
            action={text("common.save")}
            size="large"
            run={save}
            onClose={onClose}
        >
            {(errors) => (
                <>
                    <div className={css.columns} data-form="">
                        <Field
                            name="name"
                            label={text("community.name")}
                            hint={text("automod.nameHint")}
                            error={errors.name}
                            defaultValue={initial.name}
                            onChange={(event) => change({ name: event.currentTarget.value.trim() })}
                            maxLength={100}
                            autoComplete="off"
                            required
                        />
                        <Switch
                            label={text("automod.enabled")}
                            checked={settings.enabled}
                            onChange={(event) => change({ enabled: event.currentTarget.checked })}
                        />
                        <section data-form="">
                            <h3>{text("automod.conditions")}</h3>
                            {lines("words")}
                            <div className={css.pair}>
                                {limit("mentions_max")}
                                {limit("repeats_max")}
                            </div>
                            <Switch
                                label={text("automod.links")}
                                hint={text("automod.linksHint")}
                                checked={settings.links}
                                onChange={(event) => change({ links: event.currentTarget.checked })}
                            />
                            <div hidden={!settings.links}>{lines("allowed_domains")}</div>
                            <details open={initial.patterns.length + initial.allowed_words.length > 0}>
                                <summary>{text("automod.advanced")}</summary>
                                {lines("patterns")}
                                {lines("allowed_words")}
                            </details>
                        </section>
                        <section>
                            <h3>{text("automod.response")}</h3>
                            <Select
                                label={text("automod.action")}
                                value={settings.action}
                                onChange={(event) => {
                                    const action = event.currentTarget.value as (typeof ACTIONS)[number];
                                    change({ action, timeout_s: action === "timeout" ? 10 * MINUTE : null });
                                }}
                            >
                                {ACTIONS.map((action) => (
                                    <option key={action} value={action}>
                                        {text(`automod.${action}`)}
                                    </option>
                                ))}
                            </Select>
                            {settings.timeout_s !== null && (
                                <Select
                                    label={text("moderation.duration")}
                                    value={settings.timeout_s}
                                    onChange={(event) => change({ timeout_s: Number(event.currentTarget.value) })}
                                >
                                    {[...new Set([...TIMEOUTS, settings.timeout_s])].map((seconds) => (
                                        <option key={seconds} value={seconds}>
                                            {durationOf(seconds)}
                                        </option>
                                    ))}
                                </Select>
                            )}
                            <MultiSelect
                                label={text("automod.exempt_roles")}
                                options={roles}
                                chosen={settings.exempt_roles}
                                onChange={(exempt_roles) => change({ exempt_roles })}
                            />
                            <MultiSelect
                                label={text("automod.exempt_rooms")}
                                options={rooms}
                                chosen={settings.exempt_rooms}
                                onChange={(exempt_rooms) => change({ exempt_rooms })}
                            />
                            <ReasonField errors={errors} />
                        </section>
                    </div>
                    <DryRun community={community} settings={omitNull(settings)} />
                </>
            )}
        </Confirm>
    );
}

const linesOf = (typed: string): string[] =>
    typed
        .split("\n")
        .map((line) => line.trim())
        .filter(Boolean);
