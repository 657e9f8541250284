/** Two users see each other's typing, messages, reactions, edits and deletions. */

import assert from "node:assert/strict";
import { act, article, choose, composer, sees, toEnd, write } from "../room.mjs";

export default async function talking({ open, community: { rooms } }) {
    const path = `/rooms/${rooms.general}`;
    const [ana, yuki] = await Promise.all([open("ana", { path }), open("yuki", { path, colorScheme: "dark" })]);
    await Promise.all([toEnd(ana), toEnd(yuki)]);

    await composer(yuki).pressSequentially("Is the **kettle");
    // An invisible bidi mark follows the name.
    await ana
        .getByText(/Yuki Tanaka.? is typing/)
        .first()
        .waitFor();
    await write(yuki, "Is the **kettle** on? <b>no</b>");
    await article(ana, "Is the kettle on? <b>no</b>").locator("strong", { hasText: "kettle" }).waitFor();

    for (let n = 1; n <= 6; n++) await write(n % 2 ? ana : yuki, `line ${n}`);
    for (const page of [ana, yuki]) for (let n = 1; n <= 6; n++) await sees(page, `line ${n}`);
    const order = async (page) => (await page.getByRole("article").allTextContents()).join().match(/line \d/g);
    assert.deepEqual(await order(ana), await order(yuki), "both pages show the same order");

    await act(ana, "kettle", "React with 👍");
    await article(yuki, "kettle").getByRole("button", { name: /👍/ }).click();
    await article(ana, "kettle").getByRole("button", { name: /👍.*2/ }).waitFor();

    await composer(yuki).press("ArrowUp");
    await write(yuki, "line 6, corrected", yuki.getByRole("textbox", { name: "Edit message" }));
    await article(ana, "line 6, corrected").getByText("(edited)").waitFor();

    await choose(ana, "line 5", "Delete");
    await ana.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
    await article(yuki, "line 5").waitFor({ state: "detached" });
}
