/** A script writes through a webhook, and a bot answers a slash command for one person. */

import assert from "node:assert/strict";
import { button, confirm, inOwnCommunity, section } from "../club.mjs";
import { timedFetch } from "../deadline.mjs";
import { call } from "../node.mjs";
import { article, composer, sees, write } from "../room.mjs";

/** Runs in a page: connects a bot, which answers each command with its text. */
function echo(token) {
    const socket = new WebSocket(`ws://${location.host}/v1/ws`, "hubbub.v1.json");
    socket.onopen = () => socket.send(JSON.stringify({ id: 1, op: "identify", token }));
    return new Promise((identified, closed) => {
        socket.onclose = closed;
        socket.onmessage = ({ data }) => {
            const { re, command } = JSON.parse(data);
            if (re === 1) identified();
            if (!command) return;
            void fetch(command.response_path, {
                method: "POST",
                body: JSON.stringify({ text: `Echo of ${command.text}` }),
            });
        };
    });
}

export default function webhooks({ node, open }) {
    return inOwnCommunity(node, ["wanda", "wilf"], async ({ api, room, settings }) => {
        const wanda = await open("wanda", { path: settings });
        const dialog = wanda.getByRole("dialog");
        await section(wanda, "Bots");
        await button(wanda, "New bot").click();
        await dialog.getByRole("textbox", { name: "Name" }).fill("Echo");
        await button(dialog, "Create").click();
        const token = await dialog.getByRole("textbox", { name: "Token" }).inputValue();
        await confirm(wanda, "I have copied it");
        await call(node.url, token, "PUT", `${api}/commands/echo`, { description: "Says it again" });
        await (await open(null)).evaluate(echo, token);

        await section(wanda, "Webhooks");
        await button(wanda, "New outgoing webhook").click();
        await dialog.getByRole("textbox", { name: "Name" }).fill("Inside");
        await dialog.getByLabel("URL").fill(node.url);
        await button(dialog, "Create").click();
        await dialog.getByText("private or local network").waitFor();
        await confirm(wanda, "Cancel");
        await button(wanda, "New incoming webhook").click();
        await dialog.getByRole("textbox", { name: "Name" }).fill("Deploys");
        await button(dialog, "Create").click();
        const address = await dialog.getByRole("textbox", { name: "Webhook URL" }).inputValue();
        await confirm(wanda, "I have copied it");

        const wilf = await open("wilf", { path: `/rooms/${room}` });
        const posted = await timedFetch(address, {
            method: "POST",
            body: JSON.stringify({ text: "Release *7* is out" }),
        });
        assert.equal(await posted.text(), "ok");
        await article(wilf, "Release 7 is out").getByText("Bot", { exact: true }).waitFor();

        await wanda.goto(`${node.url}/rooms/${room}`);
        await composer(wilf).pressSequentially("/ec");
        await wilf.getByRole("option", { name: "Says it again" }).waitFor();
        await write(wilf, "/echo the valley");
        await wilf.getByText("Echo of the valley").waitFor();
        await write(wilf, "/etc/hosts is no command");
        await sees(wanda, "/etc/hosts is no command");
        assert.equal(await wanda.getByText("the valley").count(), 0);
    });
}
