import { type CommunityId, createRole, type Role, updateRole } from "@hubbub/sdk";
import { useState } from "react";
import { client, useCommunities, useMe } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { ReasonField } from "@/parts/moderation/fields.tsx";
import { PermissionSwitches } from "@/parts/roles/permission-groups.tsx";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { Switch } from "@/ui/switch.tsx";
import css from "../community.module.css";

/** A colour input cannot be empty. */
const NO_COLOUR = "#9aa3ad";

interface RoleDialogProps {
    community: CommunityId;
    /** `null` creates one. */
    role: Role | null;
    onClose: () => void;
}

export function RoleDialog({ community, role, onClose }: RoleDialogProps) {
    const may = usePermissions({ community });
    const [permissions, setPermissions] = useState(BigInt(role?.permissions ?? 0));
    const [colour, setColour] = useState(role?.colour ?? "");
    const isEveryone = role?.id === community;
    const isOwner = useCommunities().get(community)?.owner === useMe()?.id;
    const save = async (values: Values) => {
        const basics = {
            name: values.name?.trim() ?? "",
            permissions: String(permissions),
            listed_separately: values.separate === "on",
            mentionable: values.mentionable === "on",
        };
        if (!role) await createRole(client.api, community, colour ? { ...basics, colour } : basics, values.reason);
        else {
            const changes = isEveryone
                ? { permissions: basics.permissions }
                : { ...basics, colour, ...(isOwner ? { needs_second_factor: values.factor === "on" } : {}) };
            await updateRole(client.api, community, role.id, changes, values.reason);
        }
    };
    return (
        <Confirm
            title={role ? text("forms.editOf", { name: role.name }) : text("roles.new")}
            action={text("common.save")}
            size="medium"
            run={save}
            onClose={onClose}
        >
            {(errors) => (
                <>
                    {!isEveryone && (
                        <>
                            <Field
                                name="name"
                                label={text("community.name")}
                                error={errors.name}
                                defaultValue={role?.name ?? ""}
                                maxLength={100}
                                autoComplete="off"
                                required
                            />
                            <div className={css.bar}>
                                <label className={css.colour}>
                                    {text("roles.colour")}
                                    <input
                                        type="color"
                                        value={colour || NO_COLOUR}
                                        onChange={(event) => setColour(event.currentTarget.value)}
                                    />
                                </label>
                                <Button kind="quiet" disabled={!colour} onClick={() => setColour("")}>
                                    {text("roles.noColour")}
                                </Button>
                            </div>
                            <Switch
                                name="separate"
                                label={text("roles.separate")}
                                defaultChecked={role?.listed_separately ?? false}
                            />
                            <Switch
                                name="mentionable"
                                label={text("roles.mentionable")}
                                defaultChecked={role?.mentionable ?? false}
                            />
                            {role && (
                                <Switch
                                    name="factor"
                                    label={text("roles.factor")}
                                    hint={text("roles.factorHint")}
                                    defaultChecked={role.needs_second_factor ?? false}
                                    disabled={!isOwner}
                                />
                            )}
                        </>
                    )}
                    <PermissionSwitches value={permissions} may={may} onChange={setPermissions} />
                    <ReasonField errors={errors} />
                </>
            )}
        </Confirm>
    );
}
