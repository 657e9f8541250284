import { Right } from "@hubbub/sdk";
import { fireEvent, screen, waitFor, within } from "@testing-library/preact";
import { expect, test } from "vitest";
import { click, ME, node, page, refusal, show, textsOf, type, user } from "@/testing/views.ts";
import { bitOf, GROUPS } from "../../../parts/roles/permissions.ts";
import CommunitySettings from "../community-settings.tsx";

const C = "/v1/communities/c";
const MINE = String(bitOf("view") | bitOf("send") | bitOf("manageRoles") | bitOf("kick"));
const role = (id: string, name: string, position: number) => ({ id, name, position, permissions: "1", colour: null });

/** Ada is a steward: below the captains, above the crew. */
async function showSection(section: string, permissions = MINE) {
    node.rooms[0] = { id: "r", name: "general", category: "Work", permissions };
    node.list.details = { owner: "other", permissions };
    node.on(`GET ${C}/members/me`, () => ({ user: ME, roles: ["steward"] }));
    node.list.roles = [
        role("c", "@everyone", 0),
        role("crew", "Crew", 1),
        role("captain", "Captain", 3),
        role("steward", "Steward", 2),
    ];
    await show(<CommunitySettings id="c" section={section} />);
}

test("member without permissions is offered no section for managing or moderating", async () => {
    await showSection("explain", "3");
    expect(textsOf("listitem")).toEqual(["Overview", "Members", "Check permissions"]);
});

test("only lower roles can be edited, and only with permissions that one has", async () => {
    const saved = node.on(`PATCH ${C}/roles/crew`, () => ({}));
    await showSection("roles");
    await click("button", "Edit Crew");
    expect(screen.queryByRole("button", { name: /Edit (Captain|Steward)/ })).toBeNull();
    await click("radio", "Moderating");
    expect(screen.getByRole<HTMLInputElement>("switch", { name: "Ban members" }).disabled).toBe(true);
    await click("switch", "Remove members");
    await click("button", "Save");
    const permissions = String(bitOf("view") | bitOf("kick"));
    await waitFor(() =>
        expect(saved.map(({ body }) => body)).toEqual([
            {
                name: "Crew",
                colour: "",
                permissions,
                mentionable: false,
                listed_separately: false,
            },
        ]),
    );
});

test("every permission is in exactly one group", () => {
    expect(Object.values(GROUPS).flat().sort()).toEqual(Object.keys(Right).sort());
});

test("preset requires all of its permissions", async () => {
    await showSection("roles");
    await click("button", "New role");
    const presets = within(screen.getByRole("group", { name: "Start from a preset" })).getAllByRole("button");
    expect(presets.map((preset) => preset.firstChild?.textContent)).toEqual(["Interest group"]);
});

test("role that becomes self-assignable keeps only its basic permissions, and says so", async () => {
    const saved = node.on(`PATCH ${C}/roles/crew`, () => ({}));
    await showSection("roles");
    await click("button", "Edit Crew");
    await click("radio", "Moderating");
    await click("switch", "Remove members");
    await click("radio", "General");
    await click("switch", "Members can choose it themselves");
    await screen.findByText("Saving removes these permissions: Remove members.");
    await click("button", "Save");
    await waitFor(() => expect(saved[0]?.body).toMatchObject({ self_assignable: true, permissions: "1" }));
});

test("refused role keeps its dialog open and says why", async () => {
    node.on(`POST ${C}/roles`, () => refusal(409, "conflict", "a community has at most 250 roles"));
    await showSection("roles");
    await click("button", "New role");
    type(screen.getByLabelText("Name"), "Cook");
    await click("button", "Save");
    await screen.findByText("A community has at most 250 roles.");
});

test("removing a member requires a higher rank", async () => {
    node.on(`GET ${C}/members`, () =>
        page([
            { user: user("Bo"), roles: ["crew"] },
            { user: user("Cy"), roles: ["captain"] },
        ]),
    );
    await showSection("members");
    await screen.findByText("Captain");
    await click("button", "Manage Bo");
    await waitFor(() => expect(textsOf("menuitem")).toEqual(["Notes and history", "Roles…", "Warn…", "Remove…"]));
    await click("button", "Manage Bo");
    await click("button", "Manage Cy");
    expect(textsOf("menuitem")).toEqual(["Notes and history"]);
});

test("overwrite never allows and denies the same permission, and a changed room is no longer synced", async () => {
    let overwrite = { id: "crew", kind: "role" as const, allow: "2", deny: "0" };
    node.list.categories = [{ name: "Work", overwrites: [overwrite] }];
    node.on("GET /v1/rooms/r/overwrites", () => page([overwrite]));
    node.on("PUT /v1/rooms/r/overwrites/crew", ({ body }) => {
        overwrite = { ...overwrite, ...body };
    });
    await showSection("permissions");
    await screen.findByText("Synced with the category Work");
    await click("button", "Edit Crew");
    fireEvent.click(within(screen.getByRole("group", { name: "Send messages" })).getByLabelText("Deny"));
    await click("button", "Save");
    await screen.findByText("Not synced with the category Work");
    expect(overwrite).toMatchObject({ allow: "0", deny: "2" });
});

test("explanation names the deciding rule and role", async () => {
    const decisions = [{ right: "manage_roles", allowed: true, rule: "role", role: "steward", role_name: "Steward" }];
    node.on(`GET ${C}/permissions/me/explain`, () => ({ decisions }));
    await showSection("explain");
    await screen.findByText("The role Steward.");
});
