import type { RightName } from "@hubbub/sdk";
import { Fragment, type ReactNode } from "react";
import type { May } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { Switch } from "@/ui/switch.tsx";
import { GROUPS, hasPermission, hintOf, isOfRoom, RESERVED, withPermission } from "./permissions.ts";
import css from "./roles.module.css";

interface PermissionGroupsProps {
    /** Leaves out the permissions that apply only to a whole community. */
    isRoom?: boolean;
    children: (permission: RightName) => ReactNode;
}

/** One row for each permission, under headings. Reserved permissions are collapsed. */
export function PermissionGroups({ isRoom = false, children }: PermissionGroupsProps) {
    const rows = (permissions: readonly RightName[]) =>
        permissions
            .filter((permission) => !isRoom || isOfRoom(permission))
            .map((permission) => <Fragment key={permission}>{children(permission)}</Fragment>);
    return (
        <>
            {(Object.keys(GROUPS) as (keyof typeof GROUPS)[]).map((group) => (
                <fieldset key={group} className={css.group} data-form="">
                    <legend>{text(`permissionGroups.${group}`)}</legend>
                    {rows(GROUPS[group])}
                </fieldset>
            ))}
            <details className={css.reserved}>
                <summary>{text("permissionGroups.reserved")}</summary>
                <div className={css.group} data-form="">
                    {rows(RESERVED)}
                </div>
            </details>
        </>
    );
}

/** A switch for each permission. Nobody can change a permission that they lack themselves. */
export function PermissionSwitches({
    value,
    may,
    onChange,
}: {
    value: bigint;
    may: May;
    onChange: (set: bigint) => void;
}) {
    return (
        <PermissionGroups>
            {(permission) => (
                <Switch
                    label={text(`permission.${permission}`)}
                    hint={hintOf(permission)}
                    checked={hasPermission(value, permission)}
                    disabled={!may(permission)}
                    onChange={(event) => onChange(withPermission(value, permission, event.currentTarget.checked))}
                />
            )}
        </PermissionGroups>
    );
}
