/** The writing tools: suggestions for names and emoji, formats, the preview, and saved drafts. */

import { article, composer, holds, toEnd } from "../room.mjs";
import { blankPage, holdBack } from "../stage.mjs";

export default async function writing({ open, community: { rooms } }) {
    const page = await open("maren", { path: `/rooms/${rooms.general}` });
    await toEnd(page);
    const field = composer(page);
    const chooses = async (letters, key) => {
        await field.pressSequentially(letters);
        await page.getByRole("option").first().waitFor();
        await field.press(key);
    };

    await chooses("Thank you @yu", "Enter");
    await chooses(":tada", "Tab");
    await chooses("see #boat", "Enter");
    await holds(field, "Thank you @yuki 🎉 see #boat-shed ");
    await page.getByRole("button", { name: "Preview" }).click();
    await page.locator("[data-composer]").getByRole("button", { name: "@Yuki Tanaka" }).waitFor();
    await page.getByRole("button", { name: "Preview" }).click();
    await field.press("Enter");
    await article(page, "Thank you @Yuki Tanaka 🎉 see #boat-shed").getByRole("link", { name: "#boat-shed" }).waitFor();
    await holds(field, "");

    await field.fill("high water");
    await field.selectText();
    await field.press("ControlOrMeta+b");
    await holds(field, "**high water**");
    await field.press("ControlOrMeta+z");
    await field.press("End");
    await field.press("Shift+Enter");
    await field.pressSequentially("- boots");
    await field.press("Shift+Enter");
    await holds(field, "high water\n- boots\n- ");

    // The browser may abort the database writes of a page that is unloading.
    await page.evaluate(() => {
        IDBTransaction.prototype.commit = function () {
            if (document.visibilityState === "hidden") this.abort();
        };
    });
    await page.reload();
    await toEnd(page);
    await page.waitForFunction(() => document.querySelector("[data-field] textarea")?.value.includes("boots"));
    await field.fill("");

    await field.fill("a".repeat(7_990));
    await page.getByText("10 characters left").waitFor();
    await field.pressSequentially("b".repeat(11));
    await page.getByText("1 character too many").waitFor();
    await field.press("Enter");
    await holds(field, "a".repeat(7_990) + "b".repeat(11));

    // Each Enter sends its own message, even while most of the page is still loading.
    const early = await blankPage(open, "priya");
    const release = await holdBack(early, "**/assets/soon-*.js");
    await early.visit(`/rooms/${rooms.general}`);
    await composer(early).pressSequentially("The kayak is back.\nIt needs a wash.\nWho ");
    release();
    for (const text of [/The kayak is back\.$/, /It needs a wash\.$/]) await article(early, text).first().waitFor();
    await holds(composer(early), "Who ");
}
