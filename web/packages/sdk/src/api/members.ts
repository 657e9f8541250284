/** One member of a community. */

import type { Api } from "../api.ts";
import type { CommunityId, Member, UserId } from "../types.ts";

/** Sets a member's name in one community; `null` removes it. */
export const setNickname = (api: Api, community: CommunityId, user: UserId, nickname: string | null): Promise<Member> =>
    api.call("PATCH", `/v1/communities/${community}/members/${user}`, { nickname });
