/** Role colours for authors outside the open room's messages: on cards, in search results and in the inbox. */

import { type CommunityId, readMembers, type UserId } from "@hubbub/sdk";
import { useContext, useEffect } from "react";
import { client, communityAt, SourceRoom } from "@/lib/client.ts";
import { NameMarks } from "@/parts/person/name-marks.tsx";
import { PersonName } from "@/parts/person/person-name.tsx";
import { KEPT_MAX, LOOKUP_BATCH_MAX, learnMembers } from "./held-roles.ts";
import { useNameColour } from "./name-colours.ts";
import { useRoles } from "./use-roles.ts";

/** Names that are drawn within this time share a request. */
const BATCH_DELAY_MS = 100;
/** Roles are not pushed, so they are read again when a name is drawn after this time. */
const FRESH_MS = 5 * 60_000;

const askedAt = new Map<string, number>();
const waiting = new Map<CommunityId, UserId[]>();

function need(community: CommunityId, user: UserId): void {
    const [key, now] = [`${community} ${user}`, performance.now()];
    if (now - (askedAt.get(key) ?? -FRESH_MS) < FRESH_MS) return;
    if (askedAt.size >= KEPT_MAX) askedAt.clear();
    askedAt.set(key, now);
    if (!waiting.size) setTimeout(lookUp, BATCH_DELAY_MS);
    waiting.set(community, [...(waiting.get(community) ?? []), user]);
}

function lookUp(): void {
    for (const [community, users] of waiting) {
        while (users.length) {
            readMembers(client.api, community, users.splice(0, LOOKUP_BATCH_MAX)).then(
                (members) => learnMembers(community, members),
                () => {
                    // The names stay plain.
                },
            );
        }
    }
    waiting.clear();
}

/** Reads the roles of these people in the community of the `SourceRoom`, if any role there has a colour. */
export function useHeldRoles(users: readonly UserId[]): void {
    const community = communityAt(useContext(SourceRoom));
    const hasColours = useRoles(community)?.some(({ colour }) => colour);
    useEffect(() => {
        if (hasColours) for (const user of users) need(community, user);
    }, [community, hasColours, users.join()]);
}

export function AuthorName({ id }: { id: UserId }) {
    useHeldRoles([id]);
    return (
        <span style={{ color: useNameColour(id) }}>
            <PersonName id={id} />
            <NameMarks id={id} />
        </span>
    );
}
