/** Subscribes this browser to Web Push, so that it is notified while no page is open. */

import { readPushStatus, subscribeToPush, unsubscribeFromPush } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";

export const canPush = (): boolean => isSecureContext && "PushManager" in globalThis && "serviceWorker" in navigator;

/** A browser that cannot reach its push service may never answer. */
const WAIT_MS_MAX = 15_000;

async function current(): Promise<PushSubscription | null> {
    const worker = canPush() ? await navigator.serviceWorker.getRegistration() : undefined;
    return (await worker?.pushManager.getSubscription()) ?? null;
}

const bytesOf = (key: string) =>
    Uint8Array.from(atob(key.replaceAll("-", "+").replaceAll("_", "/")), (char) => char.charCodeAt(0));

export const isPushOn = async (): Promise<boolean> =>
    (await current()) !== null && (await readPushStatus(client.api)).subscribed;

/** Rejects with a refusal of the server, or with the browser's own error. */
export async function turnPushOn(): Promise<void> {
    const { public_key } = await readPushStatus(client.api);
    await navigator.serviceWorker.register("/sw.js");
    // An earlier subscription may be for another key, or may have ended at the push service.
    await (await current())?.unsubscribe();
    const options = { userVisibleOnly: true, applicationServerKey: bytesOf(public_key) };
    const subscribed = navigator.serviceWorker.ready.then(({ pushManager }) => pushManager.subscribe(options));
    const late = new Promise<never>((_, reject) => setTimeout(reject, WAIT_MS_MAX, new Error(text("push.noAnswer"))));
    await subscribeToPush(client.api, await Promise.race([subscribed, late]));
}

export async function turnPushOff(): Promise<void> {
    await unsubscribeFromPush(client.api);
    await (await current())?.unsubscribe();
}

/** The server ends a subscription with its session, so after a new sign-in the browser subscribes again. */
export async function renewPush(): Promise<void> {
    if ((await current()) && !(await readPushStatus(client.api)).subscribed) await turnPushOn();
}
