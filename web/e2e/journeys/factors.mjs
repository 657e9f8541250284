/** A user adds a passkey and an authenticator app, and signs in with each and with a recovery code. */

import { button, confirm } from "../club.mjs";
import { call, PASSWORD } from "../node.mjs";
import { codeOf } from "../totp.mjs";

export default async function factors({ node, visit }) {
    await call(node.url, null, "POST", "/v1/auth/register", { name: "fay", password: PASSWORD });
    // Passkeys need a host name, not an IP address.
    const url = node.url.replace("127.0.0.1", "localhost");
    const page = await visit({ ...node, url }).open("fay", { path: "/settings/security" });
    const devTools = await page.context().newCDPSession(page);
    await devTools.send("WebAuthn.enable");
    const options = {
        protocol: "ctap2",
        transport: "internal",
        hasResidentKey: true,
        hasUserVerification: true,
        isUserVerified: true,
    };
    await devTools.send("WebAuthn.addVirtualAuthenticator", { options });
    const dialog = page.getByRole("dialog");

    await button(page, "Add a passkey").click();
    const spare = await dialog.getByRole("listitem").first().textContent();
    await confirm(page, "I have saved them");
    await button(page, "Set up").click();
    const key = await dialog.getByRole("textbox", { name: "Key" }).inputValue();
    await dialog.getByRole("textbox", { name: "Code" }).fill(codeOf(key, 0));
    await confirm(page, "Turn on");

    const withCode = (code) => async () => {
        await page.getByLabel("Username").fill("fay");
        await page.getByLabel("Password", { exact: true }).fill(PASSWORD);
        await button(page, "Sign in").click();
        await page.getByLabel("Code").fill(code());
        await button(page, "Sign in").click();
    };
    for (const signIn of [
        () => button(page, "Use a passkey").click(),
        withCode(() => codeOf(key, 1)),
        withCode(() => spare),
    ]) {
        await button(page, "Sign out").click();
        await page.waitForURL(`${url}/sign-in`);
        await page.goto(`${url}/settings/security`);
        await signIn();
        await button(page, "Remove Authenticator app").waitFor();
    }
    await page.getByText("Left: 9 of 10.").waitFor();
}
