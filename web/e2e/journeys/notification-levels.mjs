/** Notification levels follow a person from device to device, including those that a browser had stored locally. */

import assert from "node:assert/strict";
import { until } from "../node.mjs";
import { chooseFrom, roomLink } from "../room.mjs";
import { blankPage, holdBack, inOwnRoom } from "../stage.mjs";

const LOCAL = "hubbub.notification-levels";

export default (stage) =>
    inOwnRoom(stage, "foghorn", async ({ id, path, as }) => {
        const { tides } = stage.community.rooms;
        const stored = async () => {
            const { items } = await as("yuki", "GET", "/v1/users/@me/notification-levels");
            return Object.fromEntries(items.map(({ room, level }) => [room, level]));
        };
        const shows = (page, level) => page.getByRole("button", { name: `Notifications: ${level}` }).waitFor();

        // Levels from an earlier release are uploaded once, and do not overwrite the server's.
        await as("yuki", "PUT", `/v1/rooms/${tides}/notification-level`, { level: "all" });
        const [laptop, desk] = await Promise.all([blankPage(stage.open, "yuki"), stage.open("yuki", { path })]);
        const local = JSON.stringify({ [id]: "none", [tides]: "none" });
        await laptop.evaluate(([key, value]) => localStorage.setItem(key, value), [LOCAL, local]);
        await laptop.visit(path);
        await roomLink(desk, /^foghorn.*muted/).waitFor();
        await laptop.waitForFunction((key) => localStorage.getItem(key) === null, LOCAL);
        assert.deepEqual(await stored(), { [id]: "none", [tides]: "all" });
        await as("yuki", "DELETE", `/v1/rooms/${tides}/notification-level`);

        // The first paint uses the browser's copy.
        const release = await holdBack(laptop, /\/notification-levels/);
        await laptop.reload();
        await roomLink(laptop, /^foghorn.*muted/).waitFor();
        release();

        await chooseFrom(desk, /^Notifications/, "Every message");
        await shows(laptop, "Every message");

        // A refused change is reported and rolled back.
        const error = { code: "forbidden", message: "not today", retryable: false };
        const refusal = { status: 403, headers: { "x-content-type-options": "nosniff" }, json: { error } };
        await laptop.route(/\/notification-level$/, (route) => route.fulfill(refusal), { times: 1 });
        await chooseFrom(laptop, /^Notifications/, "Nothing");
        await laptop.getByText("Your notification setting was not saved. Not today.").waitFor();
        await shows(laptop, "Every message");

        await chooseFrom(laptop, /^Notifications/, "Mentions and replies");
        await shows(desk, "Mentions and replies");
        await until(async () => Object.keys(await stored()).length === 0);
    });
