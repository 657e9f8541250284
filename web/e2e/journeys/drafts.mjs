/** Drafts follow a member from desk to phone, never replace what is typed, and stay gone once sent. */

import assert from "node:assert/strict";
import { assertAccessible } from "../axe.mjs";
import { button, inOwnCommunity } from "../club.mjs";
import { WAIT_MS } from "../deadline.mjs";
import { until } from "../node.mjs";
import { composer, holds, roomLink, sees } from "../room.mjs";
import { blankPage, stored } from "../stage.mjs";

export default function drafts({ node, open }) {
    return inOwnCommunity(node, ["dora"], async ({ api, room, as }) => {
        await as("dora", "POST", `${api}/rooms`, { name: "galley" });
        const path = `/rooms/${room}`;
        const isSaved = (text) =>
            until(async () => (await as("dora", "GET", "/v1/users/@me/drafts")).items[0]?.text === text, 2 * WAIT_MS);
        const desk = await blankPage(open, "dora");
        const requests = [];
        desk.on(
            "request",
            (request) => request.url().includes("/@me/drafts") && requests.push(request.postDataJSON()?.text),
        );
        await desk.visit(path);
        await button(desk, "Attach files").waitFor();
        await composer(desk).pressSequentially("Ahoy\n");
        await sees(desk, "Ahoy");
        await composer(desk).fill("Bring the");
        await roomLink(desk, "galley").click();
        await isSaved("Bring the");
        assert.deepEqual(requests, ["Bring the"]);

        const phone = await open("dora", { path, phone: true });
        await holds(composer(phone), "Bring the");
        await roomLink(desk, "general").click();
        await composer(phone).fill("Bring the ropes");
        await isSaved("Bring the ropes");
        await holds(composer(desk), "Bring the ropes");

        // The desk cannot save, so both devices have text of their own.
        await desk.route("**/@me/drafts/*", (route) => route.abort());
        await composer(desk).fill("Bring the ropes and boots");
        await composer(phone).fill("Cake too");
        await desk.getByRole("status").getByText("Cake too").waitFor();
        await holds(composer(desk), "Bring the ropes and boots");
        await assertAccessible(desk, "a draft from another device");
        await desk.unroute("**/@me/drafts/*");
        await button(desk, "Add to message").click();
        await holds(composer(desk), "Bring the ropes and boots\nCake too");

        // Leaving the page saves the draft. It is then sent from the phone.
        await desk.visit("/appearance.js");
        await holds(composer(phone), "Bring the ropes and boots\nCake too");
        await button(phone, "Send").tap();
        await isSaved(undefined);
        await desk.visit(path);
        await sees(desk, "Cake too");
        await until(async () => !(await stored(desk)).includes("unconfirmed"));
        await holds(composer(desk), "");
    });
}
