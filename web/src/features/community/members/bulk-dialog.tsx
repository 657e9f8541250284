import {
    actOnMembers,
    type CommunityId,
    MEMBER_ACTIONS_MAX,
    type Member,
    type MemberActionResults,
    type MemberActions,
    type UserId,
} from "@hubbub/sdk";
import { type ReactNode, useEffect, useState } from "react";
import { client, nameAt } from "@/lib/client.ts";
import { asSentence } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { SanctionForm } from "@/parts/moderation/sanction-form.tsx";
import { useRank } from "@/parts/roles/use-roles.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Select } from "@/ui/field.tsx";
import { Segments } from "@/ui/segments.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./members.module.css";

const NAMED_MAX = 8;

export type BulkAction = "timeout" | "kick" | "ban" | "roles";
type Terms = Omit<MemberActions, "users">;

interface BulkDialogProps {
    community: CommunityId;
    action: BulkAction;
    members: readonly Member[];
    /** Called after each attempt, with all members for whom it has worked. */
    onDone: (users: readonly UserId[]) => void;
    onClose: () => void;
}

/** Acts on members in batches. Closing it stops after the current batch, and a retry continues with the one that failed. */
export function BulkDialog({ community, action, members, onDone, onClose }: BulkDialogProps) {
    const [work] = useState<MemberActionResults & { isStopped?: true }>({ done: [], refused: [] });
    const [handled, setHandled] = useState<number | null>(null);
    const [isExplaining, explain] = useState(false);
    useEffect(
        () => () => {
            work.isStopped = true;
        },
        [work],
    );
    const count = members.length;
    const run = async (terms: Terms) => {
        try {
            for (let from = handled ?? 0; from < count && !work.isStopped; from += MEMBER_ACTIONS_MAX) {
                setHandled(from);
                const users = members.slice(from, from + MEMBER_ACTIONS_MAX).map(({ user }) => user.id);
                const { done, refused } = await actOnMembers(client.api, community, { ...terms, users });
                work.done.push(...done);
                work.refused.push(...refused);
            }
        } finally {
            onDone([...work.done]);
        }
        if (work.done.length) toast(text(`bulk.${terms.action}Done`, { count: work.done.length }));
    };
    const close = () => {
        // A batch that ends after "Cancel" must not close the next dialog.
        if (work.isStopped) return;
        work.isStopped = true;
        if (work.refused.length) explain(true);
        else onClose();
    };
    if (isExplaining) {
        const refusedWith = (reason: string) =>
            members.filter((member) =>
                work.refused.some(({ user, message }) => user === member.user.id && message === reason),
            );
        return (
            <Dialog title={text("bulk.refused", { count: work.refused.length })} onClose={onClose}>
                {[...new Set(work.refused.map(({ message }) => message))].map((reason) => (
                    <div key={reason} className={css.affected}>
                        <b>{namesOf(refusedWith(reason), community)}</b>
                        <p>{asSentence(reason.replaceAll("`", ""))}</p>
                    </div>
                ))}
            </Dialog>
        );
    }
    const withRoles = members.filter(({ roles }) => roles.length).length;
    const intro = (
        <div className={css.affected}>
            <p>{namesOf(members, community)}</p>
            {action !== "roles" && withRoles > 0 && <b>{text("bulk.withRoles", { count: withRoles })}</b>}
            {handled !== null && count > MEMBER_ACTIONS_MAX && (
                <b role="status">{text("bulk.progress", { done: handled, count })}</b>
            )}
        </div>
    );
    const shared = { community, title: text(`bulk.${action}`, { count }), intro, onClose: close };
    if (action === "roles") return <RoleForm {...shared} run={run} />;
    return <SanctionForm {...shared} action={action} run={(terms) => run({ ...terms, action })} />;
}

function namesOf(members: readonly Member[], community: CommunityId): string {
    const names = members
        .slice(0, NAMED_MAX)
        .map(({ user }) => nameAt(user, community))
        .join(", ");
    return members.length > NAMED_MAX ? text("bulk.others", { names, count: members.length - NAMED_MAX }) : names;
}

interface RoleFormProps {
    community: CommunityId;
    title: string;
    intro: ReactNode;
    run: (terms: Terms) => Promise<void>;
    onClose: () => void;
}

const ROLE_ACTIONS = ["add_role", "remove_role"] as const;

function RoleForm({ community, title, intro, run, onClose }: RoleFormProps) {
    const { lowerRoles } = useRank(community);
    const [action, setAction] = useState<(typeof ROLE_ACTIONS)[number]>("add_role");
    return (
        <Confirm
            title={title}
            action={text(`bulk.${action}`)}
            run={({ role }) => run({ action, role })}
            onClose={onClose}
        >
            {(errors) => (
                <>
                    {intro}
                    <div>
                        <Segments
                            label={text("audit.action")}
                            value={action}
                            options={ROLE_ACTIONS.map((value) => ({ value, label: text(`bulk.${value}`) }))}
                            onChange={setAction}
                        />
                    </div>
                    <Select
                        name="role"
                        label={text("field.role")}
                        hint={!lowerRoles.length && text("roles.noneToGive")}
                        error={errors.role}
                        required
                    >
                        {/* No default, since the first role is the most powerful. */}
                        <option value="">{text("bulk.chooseRole")}</option>
                        {lowerRoles.map(({ id, name }) => (
                            <option key={id} value={id}>
                                {name}
                            </option>
                        ))}
                    </Select>
                </>
            )}
        </Confirm>
    );
}
