import { banMember, removeMember, timeOutMember, warnMember } from "@hubbub/sdk";
import { useRef } from "react";
import { client, useUser } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { excerptOf } from "@/parts/markdown/excerpt.ts";
import { Switch } from "@/ui/switch.tsx";
import { toast } from "@/ui/toasts.tsx";
import { closeReports, deletable, deleteQuoted } from "./follow-up.ts";
import css from "./sanction.module.css";
import { SanctionForm, type SanctionTerms } from "./sanction-form.tsx";
import type { SanctionAction, SanctionTarget } from "./sanctions.tsx";

const QUOTED_CHARS_MAX = 120;

interface SanctionProps extends SanctionTarget {
    action: SanctionAction;
    onClose: () => void;
}

/** Warns, times out, removes or bans a member, and deals with the messages and reports that led to it. */
export default function SanctionDialog({
    community,
    user,
    action,
    messages = [],
    reports = [],
    onClose,
}: SanctionProps) {
    const account = useUser(user, community);
    const name = account?.display ?? text("common.someone");
    const quoted = deletable(community, messages);
    const count = quoted.length;
    const isImposed = useRef(false);

    const impose = (terms: SanctionTerms, values: Values) => {
        const { reason, for_s = 0 } = terms;
        if (action === "warn") return warnMember(client.api, community, user, reason ?? "");
        if (action === "timeout") return timeOutMember(client.api, community, user, { for_s, reason });
        if (action === "kick") return removeMember(client.api, community, user, reason);
        return banMember(client.api, community, user, { ...terms, revoke_invite: !!values.revoke_invite });
    };
    const run = async (terms: SanctionTerms, values: Values) => {
        // If a later step fails, another attempt must not warn twice.
        if (!isImposed.current) {
            await impose(terms, values);
            isImposed.current = true;
            toast(text(`moderation.${action}Done`, { name }));
        }
        // The reason is not passed on: a warning's text is only for its recipient and their history.
        if (terms.purge_s || values.delete) await deleteQuoted(quoted);
        if (values.uphold) await closeReports(community, reports, "upheld");
    };
    const [first] = messages;
    return (
        <SanctionForm
            community={community}
            action={action}
            title={text(`moderation.${action}Of`, { name })}
            intro={
                <div className={css.group}>
                    {/* The account's name tells an impostor from the person they imitate. */}
                    <p>{text(`moderation.${action}Ask`, { name: account ? `@${account.name}` : name })}</p>
                    {first && (
                        <blockquote className={css.quote}>
                            <p dir="auto">
                                {excerptOf(first.text, QUOTED_CHARS_MAX, community) || text("moderation.noText")}
                            </p>
                            {messages.length > 1 && (
                                <small>{text("moderation.moreMessages", { count: messages.length - 1 })}</small>
                            )}
                        </blockquote>
                    )}
                </div>
            }
            purgeHint={count > 0 && text("moderation.purgeQuoted", { count })}
            run={run}
            onClose={onClose}
        >
            {action === "ban" ? (
                <Switch name="revoke_invite" label={text("moderation.revokeInvite")} />
            ) : (
                <>
                    {count > 0 && (
                        <Switch
                            name="delete"
                            label={text("moderation.deleteMessages", { count })}
                            defaultChecked={action !== "warn"}
                        />
                    )}
                    {reports.length > 0 && (
                        <Switch
                            name="uphold"
                            label={text("moderation.closeReports", { count: reports.length })}
                            defaultChecked
                        />
                    )}
                </>
            )}
        </SanctionForm>
    );
}
