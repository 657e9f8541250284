/** The browser's side of passkeys. */

import {
    addPasskey,
    enterWithPasskey,
    type Me,
    newPasskeyChallenge,
    passkeyChallenge,
    type RecoveryCodes,
    Refusal,
    type User,
} from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";

/** Browsers offer them only under HTTPS or on localhost, and never for a bare IP address. */
export const canUsePasskeys = (): boolean =>
    "PublicKeyCredential" in globalThis && !/^[\d.]+$|:/.test(location.hostname);

const bytes = (encoded: string) =>
    Uint8Array.from(atob(encoded.replaceAll("-", "+").replaceAll("_", "/")), (char) => char.charCodeAt(0));
const base64 = (buffer: ArrayBuffer) =>
    btoa(String.fromCharCode(...new Uint8Array(buffer)))
        .replaceAll("+", "-")
        .replaceAll("/", "_")
        .replaceAll("=", "");

async function answered(asking: Promise<Credential | null>): Promise<PublicKeyCredential> {
    return (await asking.catch((error: Error) => {
        const message = text(error.name === "InvalidStateError" ? "passkeys.known" : "passkeys.cancelled");
        throw new Refusal({ code: "bad_request", message, retryable: false });
    })) as PublicKeyCredential;
}

export async function createPasskey(me: User | Me, name: string): Promise<RecoveryCodes> {
    const { challenge, rp_id, user_handle, exclude } = await newPasskeyChallenge(client.api);
    const publicKey: PublicKeyCredentialCreationOptions = {
        challenge: bytes(challenge),
        rp: { id: rp_id, name: "Hubbub" },
        user: { id: bytes(user_handle), name: me.name, displayName: me.display },
        pubKeyCredParams: [-8, -7, -257].map((alg) => ({ type: "public-key", alg })),
        excludeCredentials: exclude.map((id) => ({ type: "public-key", id: bytes(id) })),
        authenticatorSelection: { residentKey: "required", userVerification: "required" },
    };
    const response = (await answered(navigator.credentials.create({ publicKey })))
        .response as AuthenticatorAttestationResponse;
    return addPasskey(client.api, {
        name,
        client_data: base64(response.clientDataJSON),
        attestation: base64(response.attestationObject),
    });
}

export async function signInWithPasskey(): Promise<void> {
    const { challenge, rp_id } = await passkeyChallenge(client.api);
    const publicKey = { challenge: bytes(challenge), rpId: rp_id, userVerification: "required" } as const;
    const credential = await answered(navigator.credentials.get({ publicKey }));
    const response = credential.response as AuthenticatorAssertionResponse;
    await enterWithPasskey(client.api, {
        id: base64(credential.rawId),
        client_data: base64(response.clientDataJSON),
        authenticator_data: base64(response.authenticatorData),
        signature: base64(response.signature),
    });
}
