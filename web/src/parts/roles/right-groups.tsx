import type { RightName } from "@hubbub/sdk";
import { Fragment, type ReactNode } from "react";
import type { May } from "@/lib/rights.ts";
import { text } from "@/lib/text/text.ts";
import { Switch } from "@/ui/switch.tsx";
import { GROUPS, hasRight, hintOf, isOfRoom, RESERVED, withRight } from "./rights.ts";
import css from "./roles.module.css";

interface RightGroupsProps {
    /** Leaves out the rights that apply only to a whole community. */
    isRoom?: boolean;
    children: (right: RightName) => ReactNode;
}

/** One row for each right, under headings. Reserved rights are collapsed. */
export function RightGroups({ isRoom = false, children }: RightGroupsProps) {
    const rows = (rights: readonly RightName[]) =>
        rights
            .filter((right) => !isRoom || isOfRoom(right))
            .map((right) => <Fragment key={right}>{children(right)}</Fragment>);
    return (
        <>
            {(Object.keys(GROUPS) as (keyof typeof GROUPS)[]).map((group) => (
                <fieldset key={group} className={css.group} data-form="">
                    <legend>{text(`rights.${group}`)}</legend>
                    {rows(GROUPS[group])}
                </fieldset>
            ))}
            <details className={css.reserved}>
                <summary>{text("rights.reserved")}</summary>
                <div className={css.group} data-form="">
                    {rows(RESERVED)}
                </div>
            </details>
        </>
    );
}

/** A switch for each right. Nobody can change a right that they lack themselves. */
export function RightSwitches({ value, may, onChange }: { value: bigint; may: May; onChange: (set: bigint) => void }) {
    return (
        <RightGroups>
            {(right) => (
                <Switch
                    label={text(`right.${right}`)}
                    hint={hintOf(right)}
                    checked={hasRight(value, right)}
                    disabled={!may(right)}
                    onChange={(event) => onChange(withRight(value, right, event.currentTarget.checked))}
                />
            )}
        </RightGroups>
    );
}
