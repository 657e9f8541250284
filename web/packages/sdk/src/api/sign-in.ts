/** Second factors, and accounts at other providers. Changes may be refused with `confirmation_required`. */

import type { Api } from "../api.ts";
import type {
    NewPasskey,
    PasskeyAssertion,
    PasskeyChallenge,
    ProviderLink,
    RecoveryCodes,
    SignedIn,
    SignInMethods,
    SignInOptions,
    TotpEnrollment,
} from "../types.ts";

export const signInOptions = (api: Api): Promise<SignInOptions> => api.request("GET", "/v1/auth/options");
export const signInMethods = (api: Api): Promise<SignInMethods> => api.call("GET", "/v1/auth/methods");
export const confirmPassword = (api: Api, password: string): Promise<null> =>
    api.call("POST", "/v1/auth/confirm", { password });

export const enrollTotp = (api: Api): Promise<TotpEnrollment> => api.call("POST", "/v1/auth/totp/enroll");
export const confirmTotp = (api: Api, code: string): Promise<RecoveryCodes> =>
    api.call("POST", "/v1/auth/totp/confirm", { code });
export const disableTotp = (api: Api): Promise<null> => api.call("POST", "/v1/auth/totp/disable");
export const renewRecoveryCodes = (api: Api): Promise<RecoveryCodes> => api.call("POST", "/v1/auth/recovery-codes");

export const newPasskeyChallenge = (api: Api): Promise<PasskeyChallenge> =>
    api.call("POST", "/v1/auth/passkeys/options");
export const addPasskey = (api: Api, passkey: NewPasskey): Promise<RecoveryCodes> =>
    api.call("POST", "/v1/auth/passkeys", passkey);
export const removePasskey = (api: Api, id: string): Promise<null> => api.call("DELETE", `/v1/auth/passkeys/${id}`);
export const passkeyChallenge = (api: Api): Promise<PasskeyChallenge> =>
    api.request("POST", "/v1/auth/passkeys/challenge");
export const enterWithPasskey = (api: Api, assertion: PasskeyAssertion): Promise<SignedIn> =>
    api.enter("/v1/auth/passkeys/sign-in", assertion);

/** Finishes a sign-in through a provider with the account's second factor. */
export const finishSignIn = (api: Api, ticket: string, totp: string): Promise<SignedIn> =>
    api.enter("/v1/auth/second-factor", { ticket, totp });
export const linkIdentity = (api: Api, provider: string): Promise<ProviderLink> =>
    api.call("POST", `/v1/auth/oidc/${provider}/link`);
export const unlinkIdentity = (api: Api, id: string): Promise<null> => api.call("DELETE", `/v1/auth/identities/${id}`);
