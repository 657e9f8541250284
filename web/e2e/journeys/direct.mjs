/** Direct messages between two users, and then in a group of three. */

import { chooseFrom, composer, roomLink, sees, write } from "../room.mjs";

export default async function direct({ open }) {
    const [sol, dmitri, priya] = await Promise.all([open("sol", { path: "/direct" }), open("dmitri"), open("priya")]);

    await begin(sol, ["Dmitri Volk"]);
    await write(sol, "Is the ferry late again?");
    await dmitri.getByRole("list", { name: "Message requests" }).getByRole("link", { name: "Sol Okafor" }).click();
    await sees(dmitri, "Is the ferry late again?");
    await write(dmitri, "It has never been early.");
    await sees(sol, "It has never been early.");

    await begin(sol, ["Dmitri Volk", "Priya Raman"]);
    await write(sol, "Shall we row?");
    for (const page of [dmitri, priya]) {
        await roomLink(page, /Sol Okafor.*(Dmitri|Priya)|(Dmitri|Priya).*Sol Okafor/).click();
        await sees(page, "Shall we row?");
    }
    await write(priya, "I get seasick.");
    await sees(sol, "I get seasick.");
    await chooseFrom(priya, "More", /^Leave /);
    await roomLink(priya, /Sol Okafor/).waitFor({ state: "detached" });
    await write(dmitri, "Then it is us two.");
    await sees(sol, "Then it is us two.");
}

async function begin(page, names) {
    await page.getByRole("button", { name: "New message…" }).first().click();
    const dialog = page.getByRole("dialog", { name: "New message" });
    for (const name of names) await dialog.getByRole("checkbox", { name }).click();
    await dialog.getByRole("button", { name: "Start conversation" }).click();
    await page.getByRole("heading", { level: 1, name: names.at(-1) }).waitFor();
    await composer(page).waitFor();
}
