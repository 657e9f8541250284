/** A community's welcome page, and its custom emoji. */

import type { Api } from "../api.ts";
import type { CommunityId, CustomEmoji, Welcome, WelcomePage } from "../types.ts";

export const readWelcome = (api: Api, id: CommunityId): Promise<WelcomePage> =>
    api.call("GET", `/v1/communities/${id}/welcome`);

export const setWelcome = (api: Api, id: CommunityId, welcome: Welcome): Promise<null> =>
    api.call("PUT", `/v1/communities/${id}/welcome`, welcome);

export const acceptRules = (api: Api, id: CommunityId): Promise<null> =>
    api.call("POST", `/v1/communities/${id}/welcome/accept`);

export const listEmoji = (api: Api, id: CommunityId): Promise<CustomEmoji[]> => api.list(`/v1/communities/${id}/emoji`);

export const createEmoji = (api: Api, id: CommunityId, name: string, image?: string): Promise<CustomEmoji> =>
    api.call("POST", `/v1/communities/${id}/emoji`, { name, image });

export const deleteEmoji = (api: Api, id: CommunityId, name: string): Promise<null> =>
    api.call("DELETE", `/v1/communities/${id}/emoji/${name}`);
