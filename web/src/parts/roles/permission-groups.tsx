import type { RightName } from "@hubbub/sdk";
import { Fragment, type ReactNode } from "react";
import type { May } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { Switch } from "@/ui/switch.tsx";
import { GROUP_NAMES, GROUPS, hasPermission, hintOf, isOfRoom, withPermission } from "./permissions.ts";
import css from "./roles.module.css";

interface PermissionGroupsProps {
    /** Leaves out the permissions that apply only to a whole community. */
    isRoom?: boolean;
    children: (permission: RightName) => ReactNode;
}

/** One row for each permission, under headings. */
export function PermissionGroups({ isRoom = false, children }: PermissionGroupsProps) {
    return GROUP_NAMES.map((group) => (
        <fieldset key={group} className={css.group} data-form="">
            <legend>{text(`permissionGroups.${group}`)}</legend>
            {GROUPS[group]
                .filter((permission) => !isRoom || isOfRoom(permission))
                .map((permission) => (
                    <Fragment key={permission}>{children(permission)}</Fragment>
                ))}
        </fieldset>
    ));
}

interface PermissionSwitchProps {
    permission: RightName;
    /** The set that the switch changes. */
    value: bigint;
    may: May;
    onChange: (set: bigint) => void;
}

/** Nobody can change a permission that they lack themselves. */
export function PermissionSwitch({ permission, value, may, onChange }: PermissionSwitchProps) {
    return (
        <Switch
            label={text(`permission.${permission}`)}
            hint={hintOf(permission)}
            checked={hasPermission(value, permission)}
            disabled={!may(permission)}
            onChange={(event) => onChange(withPermission(value, permission, event.currentTarget.checked))}
        />
    );
}

/** A switch for each permission. */
export function PermissionSwitches(props: Omit<PermissionSwitchProps, "permission">) {
    return (
        <PermissionGroups>{(permission) => <PermissionSwitch permission={permission} {...props} />}</PermissionGroups>
    );
}
