/** Old messages are previewed and removed by a community's owner, and the operator sees what fills the disk. */

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { call, command, PASSWORD, startNode } from "../node.mjs";

export default async function retention({ visit }) {
    const node = await startNode();
    try {
        const setup = { token: node.setupToken, name: "olga", password: PASSWORD };
        const { access_token: token } = await call(node.url, null, "POST", "/v1/setup", setup);
        const asOlga = (method, path, body) => call(node.url, token, method, path, body);
        const { id } = await asOlga("POST", "/v1/communities", { name: "Attic" });
        const line = (at) => ({
            id: `${at}`,
            room: "boxes",
            user: "eve",
            ts: `2020-01-0${at}T12:00:00Z`,
            text: `old ${at}`,
        });
        const archive = join(node.data, "old.jsonl");
        await writeFile(archive, [1, 2, 3].map((at) => `${JSON.stringify(line(at))}\n`).join(""));
        const [code, output] = await command([
            "import",
            "jsonl",
            archive,
            "--community",
            "Attic",
            "--direct",
            "--data-dir",
            node.data,
        ]);
        assert.equal(code, 0, output);
        const room = (await asOlga("GET", `/v1/communities/${id}/rooms`)).items.find(({ name }) => name === "boxes").id;
        await asOlga("POST", `/v1/rooms/${room}/messages`, { text: "new today" });

        const olga = await visit(node).open("olga", { path: "/operator/storage" });
        await olga
            .getByRole("row", { name: /#boxes · Attic/ })
            .getByRole("cell", { name: "4", exact: true })
            .waitFor();
        const reader = await visit(node).open("olga", { path: `/rooms/${room}` });
        await reader.getByText("old 3").waitFor();

        await olga.goto(`${node.url}/communities/${id}/settings/overview`);
        await olga.getByRole("button", { name: "Change retention" }).click();
        await olga.getByLabel("Keep messages for").selectOption({ label: "30 days" });
        await olga.getByText("Saving permanently deletes 3 messages and 0 files").waitFor();
        await olga.getByRole("dialog").getByRole("button", { name: "Save" }).click();
        await olga.getByText("Messages are kept for 30 days.").waitFor();
        await olga.reload();
        await olga.getByText("Messages are kept for 30 days.").waitFor();

        await reader.getByText("old 3").waitFor({ state: "detached" });
        await reader.reload();
        await reader.getByText("new today").waitFor();
        await Promise.all([olga.close(), reader.close()]);
    } finally {
        await node.stop();
    }
}
