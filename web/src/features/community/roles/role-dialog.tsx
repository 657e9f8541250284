import { type CommunityId, createRole, type Role, updateRole } from "@hubbub/sdk";
import { useState } from "react";
import { client, useCommunities, useMe } from "@/lib/client.ts";
import { type May, usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { ReasonField } from "@/parts/moderation/fields.tsx";
import { PermissionSwitch } from "@/parts/roles/permission-groups.tsx";
import { GROUP_NAMES, GROUPS, type Group, hasPermission, namesOf } from "@/parts/roles/permissions.ts";
import { useRank } from "@/parts/roles/use-roles.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { Segments } from "@/ui/segments.tsx";
import { Switch } from "@/ui/switch.tsx";
import { ColourField } from "./colour-field.tsx";
import css from "./role-dialog.module.css";
import { draftFrom, draftOf, type Preset, permissionsOf, presetsFor, type RoleDraft } from "./role-draft.ts";
import { roleBelowNew } from "./role-order.ts";

interface RoleDialogProps {
    community: CommunityId;
    /** `null` creates one. */
    role: Role | null;
    onClose: () => void;
}

export function RoleDialog({ community, role, onClose }: RoleDialogProps) {
    const may = usePermissions({ community });
    const { lowerRoles } = useRank(community);
    const isEveryone = role?.id === community;
    const isOwner = useCommunities().get(community)?.owner === useMe()?.id;
    const [draft, setDraft] = useState(() => draftOf(role));
    const [preset, setPreset] = useState<Preset | null>(null);
    const [typed, setTyped] = useState(role?.name ?? null);
    const [section, setSection] = useState<Group | "general">(isEveryone ? "basic" : "general");
    // A preset suggests a name, but never replaces one that was typed.
    const name = typed ?? (preset && preset !== "interest" ? text(`rolePreset.${preset}`) : "");
    const change = (changes: Partial<RoleDraft>) => setDraft({ ...draft, ...changes });
    const startFrom = (preset: Preset) => {
        setPreset(preset);
        setDraft(draftFrom(preset));
    };

    const save = ({ reason }: Values) => {
        const { colour, needs_second_factor, ...settings } = draft;
        const permissions = String(permissionsOf(draft));
        // Sent only if it changes: during an upgrade, the older nodes refuse this field.
        const self_assignable = draft.self_assignable === !!role?.self_assignable ? undefined : draft.self_assignable;
        const body = { ...settings, self_assignable, name: name.trim(), permissions };
        if (!role) {
            const above = roleBelowNew(lowerRoles, permissionsOf(draft))?.id;
            return createRole(client.api, community, { ...body, above, colour: colour || undefined }, reason);
        }
        const changes = isEveryone ? { permissions } : { ...body, colour, ...(isOwner && { needs_second_factor }) };
        return updateRole(client.api, community, role.id, changes, reason);
    };
    const sections = [
        ...(isEveryone ? [] : [{ value: "general" as const, label: text("roles.general") }]),
        ...GROUP_NAMES.map((value) => ({ value, label: <GroupLabel group={value} granted={permissionsOf(draft)} /> })),
    ];
    return (
        <Confirm
            title={role ? text("forms.editOf", { name: role.name }) : text("roles.new")}
            action={text("common.save")}
            size="large"
            run={save}
            onClose={onClose}
        >
            {(errors) => (
                <>
                    {!isEveryone && (
                        <Field
                            name="name"
                            label={text("community.name")}
                            error={errors.name}
                            value={name}
                            onChange={(event) => setTyped(event.currentTarget.value)}
                            maxLength={100}
                            autoComplete="off"
                            required
                        />
                    )}
                    <div className={css.sections}>
                        <Segments
                            label={text("roles.section")}
                            value={section}
                            options={sections}
                            onChange={setSection}
                        />
                    </div>
                    <div className={css.section}>
                        {section === "general" ? (
                            <>
                                {!role && <Presets offered={presetsFor(may)} chosen={preset} onChoose={startFrom} />}
                                <General draft={draft} change={change} isNew={!role} isOwner={isOwner} />
                            </>
                        ) : (
                            <Permissions draft={draft} change={change} group={section} role={role} may={may} />
                        )}
                    </div>
                    <ReasonField errors={errors} />
                </>
            )}
        </Confirm>
    );
}

function GroupLabel({ group, granted }: { group: Group; granted: bigint }) {
    const count = GROUPS[group].filter((permission) => hasPermission(granted, permission)).length;
    return (
        <span>
            {text(`permissionGroups.${group}`)} {count > 0 && <b className={css.count}>{count}</b>}
        </span>
    );
}

interface PresetsProps {
    offered: readonly Preset[];
    chosen: Preset | null;
    onChoose: (preset: Preset) => void;
}

function Presets({ offered, chosen, onChoose }: PresetsProps) {
    return (
        <fieldset className={css.presets}>
            <legend>{text("rolePreset.title")}</legend>
            {offered.map((preset) => (
                <button key={preset} type="button" aria-pressed={preset === chosen} onClick={() => onChoose(preset)}>
                    <b>{text(`rolePreset.${preset}`)}</b> <small>{text(`rolePreset.${preset}Hint`)}</small>
                </button>
            ))}
        </fieldset>
    );
}

interface DraftProps {
    draft: RoleDraft;
    change: (changes: Partial<RoleDraft>) => void;
}

function General({ draft, change, isNew, isOwner }: DraftProps & { isNew: boolean; isOwner: boolean }) {
    const bind = (field: Exclude<keyof RoleDraft, "colour" | "permissions">) => ({
        checked: draft[field],
        onChange: () => change({ [field]: !draft[field] }),
    });
    const lost = namesOf(draft.permissions & ~permissionsOf(draft));
    return (
        <div className={css.columns}>
            <ColourField value={draft.colour} onChange={(colour) => change({ colour })} />
            <div className={css.switches} data-form="">
                <Switch label={text("roles.separate")} {...bind("listed_separately")} />
                <Switch label={text("roles.mentionable")} {...bind("mentionable")} />
                <Switch
                    label={text("roles.selfAssignable")}
                    hint={text("roles.selfAssignableHint")}
                    {...bind("self_assignable")}
                />
                {!isNew && (
                    <Switch
                        label={text("roles.factor")}
                        hint={text("roles.factorHint")}
                        disabled={!isOwner}
                        {...bind("needs_second_factor")}
                    />
                )}
            </div>
            {lost && (
                <p className={css.note} role="alert">
                    {text("roles.loses", { names: lost })}
                </p>
            )}
        </div>
    );
}

function Permissions({ draft, change, group, role, may }: DraftProps & { group: Group; role: Role | null; may: May }) {
    // The server requires two steps, since members who self-assigned the role still have it.
    const isRuledOut = (draft.self_assignable || role?.self_assignable) && group !== "basic";
    const isImplied = hasPermission(permissionsOf(draft), "administrator") && group !== "managing";
    return (
        <div className={css.columns} data-form="">
            {isRuledOut && (
                <p className={css.note}>{text(draft.self_assignable ? "roles.ruledOut" : "roles.saveFirst")}</p>
            )}
            {isImplied && <p className={css.note}>{text("roles.implied")}</p>}
            {GROUPS[group].map((permission) => (
                <PermissionSwitch
                    key={permission}
                    permission={permission}
                    value={isRuledOut ? 0n : draft.permissions}
                    may={isRuledOut ? () => false : may}
                    onChange={(permissions) => change({ permissions })}
                />
            ))}
        </div>
    );
}
