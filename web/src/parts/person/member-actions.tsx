import { type CommunityId, listMemberHistory, type Member, type UserId } from "@hubbub/sdk";
import { ChevronRight, Flag } from "lucide-react";
import { blockedPeople } from "@/lib/blocked.ts";
import { client, useMe, useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { block } from "@/parts/moderation/blocks.ts";
import css from "@/parts/moderation/history.module.css";
import { RecordList } from "@/parts/moderation/record-list.tsx";
import { SanctionButtons } from "@/parts/moderation/sanction-buttons.tsx";
import { useMemberActions } from "@/parts/moderation/use-member-actions.tsx";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Badge } from "@/ui/panel.tsx";

const RECORDS_SHOWN = 2;

interface MemberActionsProps {
    community: CommunityId;
    member: Member;
    /** Closes the card, before a dialog opens. */
    onChosen: () => void;
}

/** The part of a profile card for reporting and moderating a member. */
export function MemberActions({ community, member, onChosen }: MemberActionsProps) {
    const user = member.user.id;
    const { history, roles, sanctions } = useMemberActions(community)(member);
    const report = user !== useMe()?.id && {
        label: text("reports.report"),
        icon: <Flag size={16} />,
        run: () => openDialog({ kind: "report", community, user }),
    };
    const { value: records } = useLoaded(`${user} ${!!history}`, async () =>
        history ? listMemberHistory(client.api, community, user) : null,
    );
    const choose = (run: () => void) => () => {
        onChosen();
        run();
    };
    if (!roles && !report) return null;
    return (
        <div className={css.card}>
            {history && (
                <Button kind="quiet" className={css.open ?? ""} onClick={choose(history.run)}>
                    {history.icon}
                    {history.label}
                    {!!records?.items.length && (
                        <Badge>
                            {records.items.length}
                            {records.next && "+"}
                        </Badge>
                    )}
                    <ChevronRight size={16} className="pointing" />
                </Button>
            )}
            {!!records?.items.length && <RecordList records={records.items.slice(0, RECORDS_SHOWN)} />}
            <SanctionButtons items={sanctions} onChosen={onChosen} />
            <div className={css.others}>
                {[roles, report]
                    .filter((item) => !!item)
                    .map(({ label, icon, run }) => (
                        <Button key={label} kind="quiet" onClick={choose(run)}>
                            {icon}
                            {label}
                        </Button>
                    ))}
            </div>
        </div>
    );
}

export function BlockButton({ user }: { user: UserId }) {
    const isBlocked = useValue(blockedPeople).includes(user);
    return (
        <Button kind="quiet" onClick={() => attempt(block(user, !isBlocked))}>
            {text(isBlocked ? "blocks.unblock" : "blocks.block")}
        </Button>
    );
}
