/** Menus follow the user's permissions in the community and the room, without a reload. */

import { call, PASSWORD } from "../node.mjs";
import { composer } from "../room.mjs";

export default async function permissions({ node, open }) {
    const register = (name) => call(node.url, null, "POST", "/v1/auth/register", { name, password: PASSWORD });
    const [ida, otto] = [await register("ida"), await register("otto")];
    const as = (who, ...request) => call(node.url, who.access_token, ...request);
    const { id } = await as(ida, "POST", "/v1/communities", { name: "Regatta", public: true });
    const { rooms } = await as(otto, "PUT", `/v1/communities/${id}/members/@me`);
    const handOver = (from, to) => as(from, "PUT", `/v1/communities/${id}/owner`, { user: to.user.id });

    const page = await open("otto", { path: `/rooms/${rooms[0].id}` });
    await composer(page).waitFor();
    /** Opens a menu, and waits until it has the item `always` and `item` has reached `state`. */
    const check = async (menu, always, item, state) => {
        await page.getByRole("button", { name: menu, exact: true }).click();
        await page.getByRole("menuitem", { name: always }).waitFor();
        await page.getByRole("menuitem", { name: item }).waitFor({ state });
        await page.keyboard.press("Escape");
    };
    const expectManaging = async (state) => {
        await check("Regatta: menu", "Invite", "New room…", state);
        await check("More", "Copy link", "Room settings…", state);
    };
    await expectManaging("detached");
    await handOver(ida, otto);
    await expectManaging("visible");
    await handOver(otto, ida);
    await expectManaging("detached");
    await as(ida, "DELETE", `/v1/communities/${id}`);
}
