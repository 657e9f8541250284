/** What follows an author's name and cannot be chosen: the account name of a namesake, and the mark of staff. */

import type { RightName, UserId } from "@hubbub/sdk";
import { ShieldCheck } from "lucide-react";
import { useContext, useSyncExternalStore } from "react";
import { client, communityAt, SourceRoom, useMe, useValue } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/core.ts";
import css from "./person-name.module.css";

const OF_STAFF: readonly RightName[] = ["timeout", "kick", "ban", "manageMessages", "manageRoles", "manageCommunity"];

export function NameMarks({ id }: { id: UserId }) {
    const [user, source, me] = [useValue(client.state.users.of(id)), useContext(SourceRoom), useMe()?.id];
    const community = useSyncExternalStore(client.state.rooms.subscribe, () => communityAt(source));
    if (id === me) return <OwnMark community={community} />;
    // In a conversation, a namesake in any shared community counts.
    const isInCommunity = client.state.communities.get().has(community);
    return (
        <>
            {user?.namesake_in?.some((one) => one === community || !isInCommunity) && (
                <bdi className={css.account}>@{user.name}</bdi>
            )}
            {user?.staff_in?.includes(community) && <StaffMark />}
        </>
    );
}

/** The server marks only other people. */
const OwnMark = ({ community }: { community: string }) => OF_STAFF.some(usePermissions({ community })) && <StaffMark />;

export function StaffMark() {
    return (
        <span className={css.staff} role="note" aria-label={text("people.staff")} title={text("people.staffHint")}>
            <ShieldCheck size={12} />
        </span>
    );
}
