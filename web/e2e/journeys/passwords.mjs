/** Changing the password signs the phone out, and so does revoking its session from another device. */

import { call, PASSWORD } from "../node.mjs";

export default async function passwords({ node, open }) {
    await call(node.url, null, "POST", "/v1/auth/register", { name: "robin", password: PASSWORD });
    const laptop = await open("robin", { path: "/settings/password" });
    const phone = await open("robin", { path: "/settings/profile", phone: true });
    await phone.getByRole("heading", { name: "Profile" }).waitFor();

    const next = "quite another one";
    const [current, replacement] = [laptop.getByLabel("Current password"), laptop.getByLabel("New password")];
    const change = laptop.getByRole("button", { name: "Change password" });
    await current.fill("not the password");
    await replacement.fill(next);
    await change.click();
    await laptop.getByText("That is not your current password.").waitFor();
    await current.fill(PASSWORD);
    await change.click();
    await laptop.getByText("Your password has been changed.").waitFor();

    await signIn(phone, PASSWORD);
    await phone.getByText("That username and password do not match.").waitFor();
    await signIn(phone, next);
    await phone.getByRole("heading", { name: "Profile" }).waitFor();

    await laptop.getByRole("link", { name: "Devices" }).click();
    await laptop
        .getByRole("main")
        .getByRole("button", { name: /^Sign out / })
        .click();
    await laptop.getByRole("dialog").getByRole("button", { name: "Sign out" }).click();
    await laptop.getByText(/is signed out\.$/).waitFor();
    await phone.getByRole("heading", { name: "Sign in" }).waitFor();
}

async function signIn(page, password) {
    await page.getByLabel("Username").fill("robin");
    await page.getByLabel("Password", { exact: true }).fill(password);
    await page.getByRole("button", { name: "Sign in" }).click();
}
