import { type CommunityId, type Member, readMember, type UserId } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { type Loaded, useLoaded } from "@/lib/use-loaded.ts";
import { learnMembers } from "./held-roles.ts";

/** Reads a member, and updates their name and colour everywhere on the page. */
export async function refreshMember(community: CommunityId, user: UserId): Promise<Member> {
    const member = await readMember(client.api, community, user);
    learnMembers(community, [member]);
    return member;
}

/** A person's membership; `null` outside a community. */
export const useMember = (community: CommunityId | undefined, user: UserId | undefined): Loaded<Member | null> =>
    useLoaded(`${community} ${user}`, async () => (community && user ? refreshMember(community, user) : null));
