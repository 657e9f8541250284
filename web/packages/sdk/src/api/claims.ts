/** Imported people, claims of their history, old links, and the erasure of one's own account. */

import type { Api } from "../api.ts";
import type {
    ClaimLink,
    ClaimOffer,
    ClaimRequest,
    CommunityId,
    Erased,
    ImportedPerson,
    MovedMessage,
    Page,
    SignedIn,
    UserId,
} from "../types.ts";
import { query } from "./query.ts";

const of = (id: CommunityId) => `/v1/communities/${id}`;

export const importedPeople = (api: Api, id: CommunityId, q: string, cursor = ""): Promise<Page<ImportedPerson>> =>
    api.page(`${of(id)}/people${query({ q })}`, cursor);

/**
 * Creates claim links for one person, or for all unclaimed people, and revokes their earlier links. `mail` is the
 * language in which to mail the links to the addresses in the export.
 */
export async function makeClaimLinks(api: Api, id: CommunityId, person?: UserId, mail?: string): Promise<ClaimLink[]> {
    const links: ClaimLink[] = [];
    let cursor: string | undefined;
    do {
        const page = await api
            .call<Page<ClaimLink>>("POST", `${of(id)}/claim-links`, { person, cursor, mail })
            .catch(async (refusal) => {
                if (refusal.code !== "rate_limited") throw refusal;
                await new Promise((resolve) => setTimeout(resolve, 1_000));
                return { items: [], next: cursor ?? "" };
            });
        links.push(...page.items);
        if (page.next === null) return links;
        cursor = page.next || undefined;
    } while (links.length < 1_000_000);
    return links;
}

export const assignClaim = (api: Api, id: CommunityId, person: UserId, user: UserId): Promise<null> =>
    api.call("PUT", `${of(id)}/people/${person}/claim`, { user });

export const undoClaim = (api: Api, id: CommunityId, person: UserId): Promise<null> =>
    api.call("DELETE", `${of(id)}/people/${person}/claim`);

export const removePerson = (
    api: Api,
    id: CommunityId,
    person: UserId,
    what: { name: boolean; messages: boolean },
): Promise<Erased> => api.call("POST", `${of(id)}/people/${person}/remove`, what);

export const claimRequests = (api: Api, id: CommunityId, cursor = ""): Promise<Page<ClaimRequest>> =>
    api.page(`${of(id)}/claim-requests`, cursor);

export const requestClaim = (api: Api, id: CommunityId, person: UserId, note: string): Promise<ClaimRequest> =>
    api.call("POST", `${of(id)}/claim-requests`, { person, note });

export const deleteClaimRequest = (api: Api, id: CommunityId, request: string): Promise<null> =>
    api.call("DELETE", `${of(id)}/claim-requests/${request}`);

export const previewClaim = (api: Api, token: string): Promise<ClaimOffer> =>
    api.request("POST", "/v1/claims/preview", { token });

export const claimByLink = (api: Api, token: string): Promise<unknown> => api.call("POST", "/v1/claims", { token });

export const registerByClaim = (api: Api, body: { token: string; name: string; password: string }): Promise<SignedIn> =>
    api.enter("/v1/claims/register", body);

/** Resolves another platform's message link to the imported message. */
export const movedMessage = (api: Api, url: string): Promise<MovedMessage> =>
    api.call("GET", `/v1/moved${query({ url })}`);

export const eraseAccount = (api: Api, password: string, messages: boolean): Promise<Erased> =>
    api.call("POST", "/v1/users/@me/erase", { password, messages });
