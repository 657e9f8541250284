/** Links to another site get a preview, and that site cannot use a signed-in browser's session. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { button, inOwnCommunity } from "../club.mjs";
import { freePort, startNode } from "../node.mjs";

const PAGE =
    '<title>Tide tables</title><meta property="og:description" content="High &lt;b&gt;water"><meta property="og:image" content="/a.png">';
const HEADERS = {
    "content-security-policy": /default-src '(self|none)'.*frame-ancestors 'none'/,
    "x-content-type-options": /nosniff/,
    "referrer-policy": /no-referrer|same-origin/,
    "permissions-policy": /camera=\(\)/,
    "cross-origin-resource-policy": /same-origin/,
};

/** Runs in the other site's page. Returns whether each cross-origin attempt succeeded. */
async function attempts(url) {
    const socket = new WebSocket(`${url.replace("http", "ws")}/v1/ws`, "hubbub.v1.json");
    const isOpen = new Promise((resolve) => {
        socket.onopen = () => resolve(true);
        socket.onerror = () => resolve(false);
    });
    const canFetch = (path, more) =>
        fetch(url + path, { credentials: "include", ...more }).then(
            () => true,
            () => false,
        );
    await canFetch("/v1/auth/logout", { method: "POST", mode: "no-cors" });
    return [
        await isOpen,
        await canFetch("/v1/users/@me"),
        await canFetch("/v1/auth/refresh", { method: "POST", headers: { "x-csrf": "1" } }),
    ];
}

export default async function otherSites({ visit }) {
    const [picture, port] = [await readFile(new URL("../../public/icon-512.png", import.meta.url)), await freePort()];
    const site = createServer(({ url }, response) =>
        response.setHeader("content-type", "text/html").end(url === "/a.png" ? picture : PAGE),
    );
    await new Promise((listening) => site.listen(port, "127.0.0.1", listening));
    const node = await startNode({ env: { HUBBUB__OUTGOING__ALLOWED_NETWORKS: "127.0.0.1" } });
    try {
        await inOwnCommunity(node, ["sam"], async ({ id, room, as, settings }) => {
            const sam = await visit(node).open("sam", { path: `/rooms/${room}` });
            await as("sam", "POST", `/v1/rooms/${room}/messages`, { text: `See http://127.0.0.1:${port}/tides` });
            await sam.getByText("/tides").waitFor();
            await button(sam, "More").click();
            await sam.getByRole("menuitem", { name: "Room settings…" }).click();
            await sam.getByRole("switch", { name: "Link previews" }).check();
            await button(sam.getByRole("dialog"), "Save").click();
            await sam
                .getByRole("link", { name: /Tide tables High <b>water/ })
                .locator("img")
                .waitFor();

            // The same site as the node, so its cookies are sent: only the origin differs.
            const other = await sam.context().newPage();
            await other.goto(`http://127.0.0.1:${port}/`);
            assert.deepEqual(await other.evaluate(attempts, node.url), [false, false, false]);
            await sam.reload();
            await sam.getByText("Tide tables").waitFor();

            await as("sam", "PATCH", `/v1/rooms/${room}`, { published: true });
            const { open } = visit(node);
            const page = await open("sam", { hasServiceWorker: false });
            const pages = [
                "/",
                "/settings/security",
                "/operator",
                "/inbox",
                "/mail",
                "/claim",
                "/setup",
                "/reset",
                "/invite/none",
                settings,
            ];
            for (const path of [
                ...pages,
                `/c/${id}/${room}`,
                "/c/none",
                "/first/",
                "/v1/openapi.json",
                "/v1/none",
                "/healthz",
            ]) {
                const headers = (await page.goto(node.url + path)).headers();
                for (const [name, form] of Object.entries(HEADERS))
                    assert.match(headers[name] ?? "", form, `${name} of ${path}`);
            }
        });
    } finally {
        site.close().closeAllConnections();
        await node.stop();
    }
}
