import type { CommunityId } from "@hubbub/sdk";
import { type ReactNode, useLayoutEffect, useRef, useState } from "react";
import { DAY, durationOf, HOUR } from "@/lib/duration.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { Segments } from "@/ui/segments.tsx";
import { Switch } from "@/ui/switch.tsx";
import { DurationField } from "./fields.tsx";
import css from "./sanction.module.css";
import { type SanctionAction, TIMEOUTS } from "./sanctions.tsx";

const REASONS = ["spam", "scam", "harassment", "offTopic"] as const;
const BANS = [DAY, 7 * DAY, 30 * DAY];
const PURGES = [0, HOUR, DAY, 7 * DAY];
const HINTS = {
    warn: "moderation.warnHint",
    timeout: "moderation.reasonHint",
    kick: "members.reasonHint",
    ban: "moderation.reasonHint",
} as const;

/** The choices, under the names that the server takes. */
export interface SanctionTerms {
    reason: string | undefined;
    for_s: number | undefined;
    purge_s: number | undefined;
    close_reports: true | undefined;
}

interface SanctionFormProps {
    community: CommunityId;
    action: SanctionAction;
    title: string;
    /** Who is affected, and how. */
    intro: ReactNode;
    purgeHint?: string | false;
    /** More fields, whose values `run` gets. */
    children?: ReactNode;
    run: (terms: SanctionTerms, values: Values) => Promise<unknown>;
    onClose: () => void;
}

/** The dialog of a sanction, for one member or many. Its defaults suit a spammer, so that one press is enough. */
export function SanctionForm({
    community,
    action,
    title,
    intro,
    purgeHint,
    children,
    run,
    onClose,
}: SanctionFormProps) {
    const may = usePermissions({ community });
    const [reason, setReason] = useState("");
    const [purge, setPurge] = useState(action === "ban" ? DAY : 0);
    const suggestions = useRef<HTMLFieldSetElement>(null);
    // The dialog focuses the reason, and a phone's keyboard would then cover its button.
    useLayoutEffect(() => {
        if (matchMedia("(pointer: coarse)").matches) suggestions.current?.querySelector("button")?.focus();
    }, []);
    const termsOf = (values: Values): SanctionTerms => ({
        reason: values.reason?.trim() || undefined,
        for_s: Number(values.for_s) || undefined,
        purge_s: purge || undefined,
        close_reports: values.close_reports ? true : undefined,
    });
    const duration = { name: "for_s", label: text("moderation.duration") };
    return (
        <Confirm
            title={title}
            action={text(purge ? "moderation.banAndDelete" : `moderation.${action}`)}
            isDanger={action !== "warn"}
            size="medium"
            run={(values) => run(termsOf(values), values)}
            onClose={onClose}
        >
            {(errors) => (
                <>
                    {intro}
                    <div className={css.group}>
                        <Field
                            name="reason"
                            label={text("members.reason")}
                            hint={text(HINTS[action])}
                            error={errors.reason}
                            value={reason}
                            onChange={(event) => setReason(event.currentTarget.value)}
                            maxLength={512}
                            autoComplete="off"
                            required={action === "warn"}
                        />
                        <fieldset ref={suggestions} className={css.suggestions} aria-label={text("moderation.reasons")}>
                            {REASONS.map((one) => text(`moderation.${one}`)).map((words) => (
                                <button
                                    key={words}
                                    type="button"
                                    aria-pressed={reason === words}
                                    onClick={() => setReason(reason === words ? "" : words)}
                                >
                                    {words}
                                </button>
                            ))}
                        </fieldset>
                    </div>
                    {action === "timeout" && (
                        <DurationField {...duration} choices={TIMEOUTS} initial={HOUR} errors={errors} />
                    )}
                    {action === "ban" && (
                        <>
                            <div className={css.group}>
                                <b aria-hidden="true">{text("moderation.purge")}</b>
                                <Segments
                                    label={text("moderation.purge")}
                                    value={String(purge)}
                                    options={PURGES.map((seconds) => ({
                                        value: String(seconds),
                                        label: seconds ? durationOf(seconds) : text("moderation.noPurge"),
                                    }))}
                                    onChange={(seconds) => setPurge(Number(seconds))}
                                />
                                {purge > 0 && purgeHint && <small>{purgeHint}</small>}
                            </div>
                            <DurationField
                                {...duration}
                                choices={BANS}
                                none={text("moderation.permanent")}
                                errors={errors}
                            />
                            {may("manageMessages") && (
                                <Switch name="close_reports" label={text("moderation.closeAll")} defaultChecked />
                            )}
                        </>
                    )}
                    {children}
                </>
            )}
        </Confirm>
    );
}
