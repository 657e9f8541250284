/** Unread and mention badges show on every device until the room is read. */

import { caller } from "../node.mjs";
import { composer, roomLink, sees, toEnd, write } from "../room.mjs";

export default async function unread({ node, open, community: { rooms } }) {
    const sol = await open("sol", { path: `/rooms/${rooms.general}` });
    await toEnd(sol);
    const phone = await open("sol", { phone: true });
    const shows = (page, count) =>
        page.waitForFunction((count) => Number(/^\((\d+)\)/.exec(document.title)?.[1] ?? 0) === count, count);
    // #general has a mention too, which is read by now.
    await shows(sol, 0);
    const maren = await open("maren", { path: `/rooms/${rooms.tides}` });
    await sees(maren, "High water");

    await write(maren, "The gauge is stuck again.");
    await roomLink(sol, /^tides.*unread/).waitFor();
    await composer(maren).pressSequentially("@so");
    await maren.getByRole("option", { name: /Sol Okafor/ }).click();
    await composer(maren).pressSequentially("could you look?");
    await composer(maren).press("Enter");
    for (const page of [sol, phone]) {
        await roomLink(page, /^tides.*1 mention/).waitFor();
        await shows(page, 1);
    }

    // The "New" marker stays above the new messages after they are read.
    await roomLink(sol, /^tides/).click();
    await sees(sol, "could you look?");
    await sol.getByRole("main").getByText("New", { exact: true }).waitFor();
    for (const page of [sol, phone]) {
        await shows(page, 0);
        await roomLink(page, /^tides$/).waitFor();
    }

    // More messages than the first page of history holds.
    const asMaren = await caller(node.url, "maren");
    for (let n = 1; n <= 70; n++) {
        await asMaren("POST", `/v1/rooms/${rooms["boat-shed"]}/messages`, { text: `Shelf ${n} is tidy.` });
    }
    await roomLink(sol, /^boat-shed.*unread/).click();
    await sees(sol, "Shelf 70 is tidy.");
    await sol.getByRole("button", { name: "Jump to first unread" }).click();
    await sees(sol, "Shelf 1 is tidy.");
    await sol.getByRole("main").getByText("New", { exact: true }).waitFor();
}
