import type { CommunityId, Member, UserId } from "@hubbub/sdk";
import { blockedPeople } from "@/lib/blocked.ts";
import { useMe, useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { block } from "@/parts/moderation/blocks.ts";
import { useMemberActions } from "@/parts/moderation/use-member-actions.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";

interface MemberActionsProps {
    community: CommunityId;
    member: Member;
    /** Closes the card, before a dialog opens. */
    onChosen: () => void;
}

/** The buttons on a profile card for reporting and moderating a member. */
export function MemberActions({ community, member, onChosen }: MemberActionsProps) {
    const user = member.user.id;
    const report = { label: text("reports.report"), run: () => openDialog({ kind: "report", community, user }) };
    const actions = useMemberActions(community)(member);
    return (user === useMe()?.id ? actions : [report, ...actions]).map(({ label, run }) => (
        <Button
            key={label}
            kind="quiet"
            onClick={() => {
                onChosen();
                run();
            }}
        >
            {label}
        </Button>
    ));
}

export function BlockButton({ user }: { user: UserId }) {
    const isBlocked = useValue(blockedPeople).includes(user);
    return (
        <Button kind="quiet" onClick={() => attempt(block(user, !isBlocked))}>
            {text(isBlocked ? "blocks.unblock" : "blocks.block")}
        </Button>
    );
}
