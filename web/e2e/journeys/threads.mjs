/** The side panes for threads and pins. */

import { inOwnCommunity } from "../club.mjs";
import { act, article, choose, pane, sees, write } from "../room.mjs";

export default function threads({ node, open }) {
    return inOwnCommunity(node, ["thea", "timo", "tove"], async ({ room, as }) => {
        const say = (name, text, where = room) => as(name, "POST", `/v1/rooms/${where}/messages`, { text });
        const rule = await say("thea", "Dinghies on the left.");
        await as("thea", "PUT", `/v1/rooms/${room}/pins/${rule.seq}`);
        const script = await say("tove", "This script reads the gauge.");
        const thread = await as("timo", "POST", `/v1/rooms/${room}/messages/${script.seq}/thread`, {});
        await say("timo", "Which pin is the sensor on?", thread.room);
        await say("tove", "17, with the resistor from the locked drawer.", thread.room);
        await say("timo", "I opened it.", thread.room);
        await say("thea", "You are forgiven if you bring cake.");

        const path = `/rooms/${room}`;
        const [tove, timo] = await Promise.all([open("tove", { path }), open("timo", { path })]);
        const replies = (page, root, count) => article(page, root).getByRole("link", { name: count });

        // Seen before the reply is written, so that the new count cannot have come with the page.
        await replies(timo, "reads the gauge", /3 replies/).waitFor();
        await replies(tove, "reads the gauge", /3 replies/).click();
        await pane(tove).getByText("I opened it.").waitFor();
        await write(tove, "Now it is everybody's drawer.", pane(tove).getByRole("textbox"));
        await replies(timo, "reads the gauge", /4 replies/).waitFor();

        await act(timo, "forgiven", "Open thread");
        await write(timo, "Which cake?", pane(timo).getByRole("textbox"));
        await replies(tove, "forgiven", /1 reply/).click();
        await pane(tove).getByText("Which cake?").waitFor();
        await pane(tove).getByRole("button", { name: "Close" }).click();
        await pane(tove).waitFor({ state: "detached" });

        const thea = await open("thea", { path: `${path}/pins` });
        await pane(thea).getByText("Dinghies on the left.").waitFor();
        await sees(thea, "forgiven");
        await choose(thea, "forgiven", "Pin");
        await pane(thea).getByText("forgiven").waitFor();
    });
}
