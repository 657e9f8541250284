import { fireEvent, screen, waitFor } from "@testing-library/preact";
import { expect, onTestFinished, test, vi } from "vitest";
import { click, node, page, press, refusal, show, textsOf, type, user } from "@/testing/views.ts";
import ReportDirectDialog from "../../../parts/moderation/report-direct-dialog.tsx";
import SanctionDialog from "../../../parts/moderation/sanction-dialog.tsx";
import type { SanctionAction } from "../../../parts/moderation/sanctions.tsx";
import { bitOf } from "../../../parts/roles/permissions.ts";
import CommunitySettings from "../community-settings.tsx";
import { linesOf } from "./audit-changes.ts";

const C = "/v1/communities/c";
const TS = "2030-01-02T03:04:05.000Z";

function grant(permissions: bigint): void {
    node.list.details = { permissions: String(permissions) };
    node.rooms[0] = { ...node.rooms[0], ...node.list.details };
}

async function showSection(section: string) {
    node.people.push(user("Bo"));
    grant(bitOf("administrator"));
    await show(<CommunitySettings id="c" section={section} />);
}

async function showSanction(action: SanctionAction, reports: string[] = [], permissions = bitOf("administrator")) {
    grant(permissions);
    const onClose = vi.fn();
    const messages = [{ room: "r", seq: 4, text: "Free coins" }];
    await show(<SanctionDialog community="c" user="bo" {...{ action, messages, reports, onClose }} />);
    return () => waitFor(() => expect(onClose).toHaveBeenCalled());
}

test("one click bans permanently, purges messages and closes the reports", async () => {
    const bans = node.on(`PUT ${C}/bans/bo`, () => null);
    const deletions = node.on("POST /v1/rooms/r/deletions", () => null);
    const closed = await showSanction("ban");
    await click("button", "Ban and delete");
    await closed();
    expect(bans[0]?.body).toEqual({ purge_s: 86_400, close_reports: true, revoke_invite: false });
    expect(deletions[0]?.body).toEqual({ seqs: [4] });
});

test("ban can keep all messages, and sends its reason and invite choice", async () => {
    const bans = node.on(`PUT ${C}/bans/bo`, () => null);
    const deletions = node.on("POST /v1/rooms/r/deletions", () => null);
    const closed = await showSanction("ban");
    await click("button", "Spam");
    await click("radio", "None");
    await click("switch", "Revoke the invite they used");
    await click("button", "Ban");
    await closed();
    expect(bans[0]?.body).toEqual({ reason: "Spam", close_reports: true, revoke_invite: true });
    expect(deletions).toEqual([]);
});

test("ban without permission to manage messages leaves reports open", async () => {
    const bans = node.on(`PUT ${C}/bans/bo`, () => null);
    const closed = await showSanction("ban", [], bitOf("ban"));
    await click("button", "Ban and delete");
    await closed();
    expect(bans[0]?.body).toEqual({ purge_s: 86_400, revoke_invite: false });
});

test("warning is given once, even if closing its reports takes a second attempt", async () => {
    const warnings = node.on(`POST ${C}/members/bo/warnings`, () => ({}));
    node.on(`POST ${C}/reports/1/resolve`, () => refusal(403, "forbidden", "not now"));
    const closed = await showSanction("warn", ["1", "2"]);
    type(screen.getByLabelText("Reason"), " Be kind ");
    await click("button", "Warn");
    await screen.findByText("Not now.");
    const resolved = node.on(`POST ${C}/reports/1/resolve`, () => null);
    await click("button", "Warn");
    await closed();
    expect(warnings.map(({ body }) => body)).toEqual([{ text: "Be kind" }]);
    expect(resolved[0]?.body).toEqual({ outcome: "upheld", also: ["2"] });
});

test("ban is lifted with a reason", async () => {
    node.on(`GET ${C}/timeouts`, () => page([]));
    node.on(`GET ${C}/bans`, () => page([{ user: user("Bo"), by: null, reason: null, created_at: TS, until: null }]));
    const lifted = node.on(`DELETE ${C}/bans/bo`, () => null);
    await showSection("sanctions");
    await click("button", "Lift the ban of Bo");
    type(screen.getByLabelText("Reason"), "Appeal");
    await click("button", "Lift");
    await screen.findByText("Nobody is banned.");
    expect(lifted[0]?.query).toEqual({ reason: "Appeal" });
});

// The queue waited with the deferred requests, for minutes if the page was reached without pointer or keys.
test("reports load without waiting for user input", async () => {
    node.on(`GET ${C}/reports`, () => page([]));
    node.list.details = { permissions: String(bitOf("administrator")) };
    const { rerender } = await show(<div />);
    const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 60_000);
    onTestFinished(() => clock.mockRestore());
    rerender(<CommunitySettings id="c" section="reports" />);
    await screen.findByText("No open reports.");
});

test("new report appears as plain text without a reload, and leaves the queue when dismissed", async () => {
    const queue: object[] = [];
    node.on(`GET ${C}/reports`, () => page(queue));
    const resolved = node.on(`POST ${C}/reports/1/resolve`, () => void queue.pop());
    await showSection("reports");
    await screen.findByText("No open reports.");
    queue.push({
        id: "1",
        reporter: null,
        user: "bo",
        room: "r",
        seq: 4,
        reason: "Rude",
        text: "<b>**x**",
        created_at: TS,
    });
    node.push({ ev: "community", community: "c", reports: true });
    await screen.findByText("<b>**x**");
    expect(screen.getByRole("link", { name: "#general" }).getAttribute("href")).toBe("/rooms/r/4");
    await click("button", "Dismiss…");
    fireEvent.submit(screen.getByLabelText("Reason").closest("form") as HTMLFormElement);
    await screen.findByText("No open reports.");
    expect(resolved[0]?.body).toEqual({ outcome: "dismissed" });
});

test("editing a rule clears its dry run result", async () => {
    node.on(`GET ${C}/automod`, () => page([]));
    const trials = node.on(`POST ${C}/automod/trial`, () => ({ checked: 40, matched: 2, samples: [] }));
    await showSection("automod");
    await click("button", "New rule");
    const words = screen.getByLabelText("Words and phrases");
    type(words, "barnacle*\n\n bilge rat ");
    await click("button", /^Test on/);
    await screen.findByText("Matches 2 of 40 messages.");
    expect(trials[0]?.body).toMatchObject({ words: ["barnacle*", "bilge rat"] });
    type(words, "other");
    await waitFor(() => expect(screen.queryByText(/^Matches 2/)).toBeNull());
});

test("raid mode can be started and ended", async () => {
    let until: string | null = null;
    node.on(`GET ${C}/raid-mode`, () => ({ until, joined_after: until }));
    const started = node.on(`PUT ${C}/raid-mode`, () => {
        until = new Date(Date.now() + 3_600_000).toISOString();
    });
    node.on(`DELETE ${C}/raid-mode`, () => {
        until = null;
    });
    await showSection("raid");
    await click("button", "Start raid mode");
    await click("button", "End raid mode");
    await click("button", "Yes, end it");
    await screen.findByRole("button", { name: "Start raid mode" });
    expect(started[0]?.body).toEqual({ for_s: 3_600, newcomers_s: 3_600 });
});

test("audit log names added and removed permissions, and shows unknown actions as they are", async () => {
    const entry = { ts: TS, by: null, target: "x", name: "Crew", reason: null };
    const changes = { name: { old: "Hands", new: "Crew" }, permissions: { old: "3", new: String(1n | bitOf("ban")) } };
    const overwrites = { old: null, new: [{ id: "me", kind: "member", allow: "1", deny: "2" }] };
    node.on(`GET ${C}/audit-log`, () =>
        page([
            { ...entry, id: "3", action: "room.overwrites_copied", changes: { overwrites } },
            { ...entry, id: "2", action: "role.updated", changes },
            { ...entry, id: "1", action: "sail.hoisted", changes: {} },
        ]),
    );
    await showSection("audit");
    await screen.findByText("sail.hoisted");
    expect(textsOf("listitem").slice(-3)).toEqual([
        "Overwrites: Ada (allowed: View rooms; denied: Send messages)",
        "Name: Hands → Crew",
        "Permissions: added Ban members; removed Send messages",
    ]);
});

test.each([
    ["tags", [], ["d3"], "Tags: added d3"],
    ["tags", ["d3", "r"], ["r", "maps"], "Tags: added maps; removed d3"],
    ["topic", "", "Tides", "Topic: Tides"],
    ["nickname", "Skipper", null, "Nickname: was Skipper"],
    ["purge_s", null, 86_400, "Their messages from the last 24 hours were deleted."],
    ["sail_area", 1, 2, "Sail area: 1 → 2"],
])("audit log describes a change of %s from %j to %j", (field, old, now, line) => {
    expect(linesOf({ [field]: { old, new: now } }, () => undefined)).toEqual([line]);
});

test("preset is saved with an exempt room, chosen by keyboard among those that are not archived", async () => {
    node.rooms.push({ id: "o", name: "games-old", archived: true }, { id: "g", name: "games" });
    node.on(`GET ${C}/automod`, () => page([]));
    const saved = node.on(`POST ${C}/automod`, () => ({}));
    await showSection("automod");
    await click("button", /^Block spam/);
    type(screen.getByLabelText("Exempt rooms"), "GAM");
    expect(textsOf("listbox")).toEqual(["#games"]);
    press("Enter");
    await click("button", "Save");
    await waitFor(() => expect(saved).toHaveLength(1));
    expect(saved[0]?.body).toMatchObject({ name: "Block spam", repeats_max: 3, exempt_rooms: ["g"] });
});

test("new rule is saved as enabled", async () => {
    node.on(`GET ${C}/automod`, () => page([]));
    const saved = node.on(`POST ${C}/automod`, () => ({}));
    await showSection("automod");
    await click("button", "New rule");
    type(screen.getByLabelText("Name"), "No spam");
    await click("button", "Save");
    await waitFor(() => expect(saved[0]?.body).toMatchObject({ enabled: true }));
});

const reportOf = (id: string, user: string) => ({
    id,
    user,
    reporter: null,
    room: null,
    seq: null,
    reason: "Spam",
    created_at: TS,
});

test("reports are grouped by person, and deleting a message closes those about its author only", async () => {
    const message = { room: "r", seq: 4, text: "Free coins" };
    node.on(`GET ${C}/reports`, () =>
        page([{ ...reportOf("1", "bo"), ...message }, reportOf("2", "cy"), { ...reportOf("3", "bo"), ...message }]),
    );
    const deletions = node.on("POST /v1/rooms/r/deletions", () => null);
    const resolved = node.on(`POST ${C}/reports/1/resolve`, () => null);
    await showSection("reports");
    await click("button", "Delete message…");
    expect(screen.getAllByText("Free coins")).toHaveLength(1);
    await click("button", "Delete message");
    await waitFor(() => expect(resolved[0]?.body).toEqual({ outcome: "upheld", also: ["3"] }));
    expect(deletions[0]?.body).toEqual({ seqs: [4] });
});

test("report about a banned person says so, and offers no ban", async () => {
    node.on(`GET ${C}/reports`, () => page([reportOf("1", "bo")]));
    node.on(`GET ${C}/bans`, () => page([{ user: user("Bo") }]));
    await showSection("reports");
    await screen.findByText("Banned");
    expect(screen.queryByRole("button", { name: "Ban…" })).toBeNull();
});

test("person in a conversation is reported to a community, and blocked", async () => {
    node.on("GET /v1/users/@me/blocks", () => page([]));
    const blocks = node.on("PUT /v1/users/@me/blocks/bo", () => null);
    const reports = node.on(`POST ${C}/reports`, () => null);
    await show(<ReportDirectDialog user="bo" onClose={() => {}} />);
    type(screen.getByLabelText("What is wrong?"), "Spam");
    await click("button", "Send report");
    await waitFor(() => expect(reports[0]?.body).toEqual({ user: "bo", reason: "Spam" }));
    expect(blocks).toHaveLength(1);
});
