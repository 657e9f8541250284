/** Mail: one's own address, and the links that mails contain. */

import type { Api } from "../api.ts";
import type {
    ClaimPath,
    CommunityId,
    MailSettings,
    ResetByMail,
    SendMail,
    SignedIn,
    UpdateMailSettings,
} from "../types.ts";

const OWN = "/v1/users/@me/mail";

export const mailSettings = (api: Api): Promise<MailSettings> => api.call("GET", OWN);
export const changeMailSettings = (api: Api, change: UpdateMailSettings): Promise<MailSettings> =>
    api.call("PATCH", OWN, change);
export const sendConfirmation = (api: Api, language: string): Promise<null> =>
    api.call("POST", `${OWN}/confirmation`, { language });
export const confirmAddress = (api: Api, token: string): Promise<null> =>
    api.request("POST", "/v1/mail/confirm", { token });
export const stopDigests = (api: Api, token: string): Promise<null> =>
    api.request("POST", `/v1/mail/stop/${encodeURIComponent(token)}`);

export const sendResetLink = (api: Api, to: SendMail): Promise<null> => api.request("POST", "/v1/auth/reset-link", to);
export const resetByMail = (api: Api, body: ResetByMail): Promise<SignedIn> => api.enter("/v1/auth/reset", body);
export const mailInvite = (api: Api, id: CommunityId, code: string, to: SendMail): Promise<null> =>
    api.call("POST", `/v1/communities/${id}/invites/${code}/mail`, to);
export const sendClaimMail = (api: Api, to: SendMail): Promise<null> => api.request("POST", "/v1/claims/mail", to);
export const openClaimMail = (api: Api, token: string): Promise<ClaimPath> =>
    api.request("POST", "/v1/claims/mail/open", { token });
