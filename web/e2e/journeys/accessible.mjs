/** Every screen, dialog and menu passes the automated WCAG 2.2 AA rules, in both themes. */

import assert from "node:assert/strict";
import { findViolations } from "../axe.mjs";
import { act, article, choose, chooseFrom, composer, toEnd } from "../room.mjs";

export default async function accessible({ open, as, isShort, community: { community, rooms } }) {
    const findings = [];
    const check = async (page, name) => findings.push(...(await findViolations(page, name)));
    const page = await open(null, { path: "/sign-in", reducedMotion: "reduce" });
    await check(page, "/sign-in");
    if (!isShort) {
        const { code } = await as("ana", "POST", `/v1/communities/${community.id}/invites`, {});
        for (const [path, heading] of [
            ["/register", "Create your account"],
            ["/setup#token", "Welcome to Hubbub"],
            ["/reset#ana:word", "Choose a new password"],
            [`/invite/${code}`, "Rivermouth"],
            ["/invite/none", "This invite is no longer valid"],
        ]) {
            await go(page, path, heading);
            await check(page, path);
        }
    }

    const general = `/rooms/${rooms.general}`;
    const ana = await open("ana", { path: general, reducedMotion: "reduce" });
    await toEnd(ana);
    await check(ana, "a room");
    for (const [name, show] of Object.entries(isShort ? {} : overlays)) {
        await show(ana);
        await check(ana, name);
        await ana.keyboard.press("Escape");
        await ana.locator("dialog[open], [popover]:popover-open").first().waitFor({ state: "detached" });
    }
    const screens = screensOf(community.id, rooms);
    for (const [path, heading] of isShort ? screens.slice(0, 1) : screens) {
        await go(ana, path, heading);
        await check(ana, path);
    }
    assert.deepEqual(findings, []);
}

function screensOf(community, rooms) {
    const general = `/rooms/${rooms.general}`;
    const sections = (path, names) =>
        names.map((name) => [`${path}/${name.toLowerCase()}`, name === "Tokens" ? "API tokens" : name]);
    return [
        [`${general}/thread/${rooms.thread}`, "Thread"],
        [`${general}/pins`, "Pinned messages"],
        [`${general}/members`, "Members"],
        [`${general}/search`, "Search"],
        [`${general}/search?q=canoe+OR+ropes`, "Search"],
        [`/rooms/${rooms.direct}`, "Yuki Tanaka"],
        ...sections("/settings", [
            "Profile",
            "Password",
            "Devices",
            "Tokens",
            "Appearance",
            "Notifications",
            "Shortcuts",
        ]),
        ...sections(`/communities/${community}/settings`, ["Overview", "Rooms", "Members", "Invites", "Ownership"]),
        ...sections(`/communities/${community}/settings`, ["Roles", "Permissions", "Reports", "Automod"]),
        [`/communities/${community}/settings/explain`, "Check permissions"],
        [`/communities/${community}/settings/sanctions`, "Bans and timeouts"],
        [`/communities/${community}/settings/raid`, "Raid mode"],
        [`/communities/${community}/settings/audit`, "Audit log"],
        [`/communities/${community}/settings/welcome`, "Welcome page"],
        [`/communities/${community}/settings/emoji`, "Emoji"],
        [`${general}/threads`, "Threads"],
        ...["", "/mentions", "/threads", "/saved", "/scheduled"].map((tab) => [`/inbox${tab}`, "Inbox"]),
        ["/settings/blocks", "Blocked people"],
        ...sections("/operator", ["Overview", "Nodes", "Rooms", "Accounts", "Backups"]),
    ];
}

const dialog = (page) => page.getByRole("dialog").first().waitFor();
const openDialog = (button, item) => async (page) => {
    await chooseFrom(page, button, item);
    await dialog(page);
};

/** Opens each dialog and menu of a room. */
const overlays = {
    "the quick switcher": async (page) => {
        await page.keyboard.press("Control+k");
        await page.getByRole("option").first().waitFor();
    },
    "open communities": async (page) => {
        await chooseFrom(page, "Add a community", "Browse open communities…");
        await page.getByRole("button", { name: "Open Rivermouth" }).waitFor();
    },
    "the shortcut list": (page) => page.keyboard.press("Control+/").then(() => dialog(page)),
    "a person": async (page) => {
        await article(page, "forgiven").getByRole("button", { name: "Ana Ferreira" }).click();
        await dialog(page);
    },
    "a message's menu": (page) => act(page, "forgiven", "More"),
    "the emoji": async (page) => {
        await act(page, "forgiven", "Add a reaction");
        await page.getByLabel("Find an emoji").waitFor();
    },
    "who reacted": (page) => choose(page, "forgiven", "Who reacted").then(() => dialog(page)),
    "deleting a message": (page) => choose(page, "forgiven", "Delete").then(() => dialog(page)),
    forwarding: (page) => choose(page, "forgiven", "Forward").then(() => dialog(page)),
    "a reminder": (page) => choose(page, "forgiven", "Remind me").then(() => dialog(page)),
    "a new poll": openDialog("Poll or scheduled message", "Create a poll"),
    "mention suggestions": async (page) => {
        await composer(page).pressSequentially("@y");
        await page.getByRole("option").first().waitFor();
    },
    "a community's menu": (page) => page.getByRole("button", { name: "Rivermouth: menu" }).click(),
    "an invite": openDialog("Rivermouth: menu", "Invite people…"),
    "a new room": openDialog("Rivermouth: menu", "New room…"),
    "a new category": openDialog("Add a room or category", "New category…"),
    leaving: openDialog("Rivermouth: menu", "Leave Rivermouth…"),
    "a new community": openDialog("Add a community", "New community…"),
    joining: openDialog("Add a community", "Join with an invite…"),
    "a new conversation": async (page) => {
        await page.getByRole("button", { name: "New message…" }).click();
        await page.getByRole("checkbox").first().waitFor();
    },
    "notifications of a room": (page) => page.getByRole("button", { name: /^Notifications: / }).click(),
    "a room's settings": openDialog("More", "Room settings…"),
    "one's own status": async (page) => {
        await page.getByRole("navigation").getByRole("button", { name: "Ana Ferreira" }).click();
        await page.getByRole("menu").getByText("Set a status text…").click();
        await dialog(page);
    },
};

/** Navigates without a reload, and waits until the screen has loaded. */
async function go(page, path, heading) {
    await page.evaluate((to) => history.pushState(null, "", to), path);
    await page.getByRole("heading", { name: heading }).first().waitFor();
    await page.getByText("Loading…").first().waitFor({ state: "detached" });
}
