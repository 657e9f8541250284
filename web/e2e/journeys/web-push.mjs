/**
 * Web Push, from the switch in the settings to the notification. A test browser has no push service, so the journey
 * acts as one: it gives the page a subscription, decrypts the node's push, and delivers it to the service worker.
 */

import assert from "node:assert/strict";
import { createDecipheriv, createECDH, hkdfSync, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { button, inOwnCommunity } from "../club.mjs";
import { WAIT_MS, withDeadline } from "../deadline.mjs";
import { startNode, until } from "../node.mjs";

/** The receiving side of RFC 8291. */
function decrypt(body, keys, secret) {
    const [salt, serverKey, record] = [body.subarray(0, 16), body.subarray(21, 86), body.subarray(86)];
    const derive = (from, pepper, info, length) => Buffer.from(hkdfSync("sha256", from, pepper, info, length));
    const info = Buffer.concat([Buffer.from("WebPush: info\0"), keys.getPublicKey(), serverKey]);
    const material = derive(keys.computeSecret(serverKey), secret, info, 32);
    const [key, nonce] = [
        ["aes128gcm", 16],
        ["nonce", 12],
    ].map(([name, length]) => derive(material, salt, `Content-Encoding: ${name}\0`, length));
    const cipher = createDecipheriv("aes-128-gcm", key, nonce).setAuthTag(record.subarray(-16));
    return Buffer.concat([cipher.update(record.subarray(0, -16)), cipher.final()])
        .subarray(0, -1)
        .toString();
}

function pretendToSubscribe(json) {
    const subscription = { toJSON: () => json, unsubscribe: async () => localStorage.removeItem("subscribed") };
    PushManager.prototype.getSubscription = async () => (localStorage.subscribed ? subscription : null);
    PushManager.prototype.subscribe = async () => {
        localStorage.subscribed = "yes";
        return subscription;
    };
}

export default async function webPush({ visit }) {
    const [keys, secret, received] = [createECDH("prime256v1"), randomBytes(16), []];
    let status = 201;
    const service = createServer(async (request, response) => {
        received.push(decrypt(await buffer(request), keys, secret));
        response.writeHead(status).end();
    });
    await once(service.listen(0, "127.0.0.1"), "listening");
    const subscription = {
        endpoint: `http://127.0.0.1:${service.address().port}/wanda`,
        keys: { p256dh: keys.generateKeys("base64url"), auth: secret.toString("base64url") },
    };
    const node = await startNode({ env: { HUBBUB_OUTGOING_ALLOWED_NETWORKS: "127.0.0.1" } });
    try {
        await inOwnCommunity(node, ["walter", "wanda"], async ({ room, as, idOf }) => {
            const page = await visit(node).open("wanda", { path: "/appearance.js" });
            await page.context().grantPermissions(["notifications"]);
            await page.addInitScript(pretendToSubscribe, subscription);
            await page.goto(`${node.url}/settings/notifications`);
            await page.getByRole("switch").first().click();
            await page.getByRole("switch", { name: /Also when Hubbub is closed/ }).click();
            await button(page, "Send a test").click();
            await page.getByText("The push service has accepted it.").waitFor();
            status = 403;
            await button(page, "Send a test").click();
            await page.getByText(/push service refused the server/).waitFor();
            status = 201;

            // The page is closed, and the node is killed before the push is due.
            await page.goto(`${node.url}/appearance.js`);
            received.length = 0;
            const { seq } = await as("walter", "POST", `/v1/rooms/${room}/messages`, {
                text: `<@${idOf("wanda")}> **ahoy**`,
            });
            await node.kill();
            await node.restart();
            const data = await until(() => received[0], 2 * WAIT_MS);
            const protocol = await page.context().newCDPSession(page);
            const registered = once(protocol, "ServiceWorker.workerRegistrationUpdated");
            await protocol.send("ServiceWorker.enable");
            const [{ registrations }] = await withDeadline("the service worker is registered", registered);
            await protocol.send("ServiceWorker.deliverPushMessage", {
                origin: node.url,
                registrationId: registrations[0].registrationId,
                data,
            });
            const shown = () =>
                page.evaluate(
                    async () =>
                        (await (await navigator.serviceWorker.ready).getNotifications()).map(
                            ({ title, body, data }) => [title, body, data],
                        )[0],
                );
            assert.deepEqual(await until(shown), ["Walter · general", "@Wanda ahoy", `/rooms/${room}/${seq}`]);
            assert.equal(received.length, 1);
        });
    } finally {
        service.close();
        await node.stop();
    }
}
