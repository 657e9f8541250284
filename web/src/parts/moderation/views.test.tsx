import type { Role } from "@hubbub/sdk";
import { screen, waitFor } from "@testing-library/preact";
import { expect, onTestFinished, test, vi } from "vitest";
import { blockedPeople } from "@/lib/blocked.ts";
import { client } from "@/lib/client.ts";
import { ME, node, page, show, user } from "@/testing/views.ts";
import { bitOf } from "../roles/permissions.ts";
import { ModerationBanners } from "./banners.tsx";
import { followBlocks } from "./blocks.ts";
import ReadOnlyReason from "./read-only-reason.tsx";
import { followRestrictions } from "./restrictions.ts";

const C = "/v1/communities/c";
const READ_ONLY = "5";
const inMs = (ms: number) => new Date(Date.now() + ms).toISOString();

async function showClosed() {
    node.list.details = { permissions: READ_ONLY };
    await show(<ReadOnlyReason room="r" otherwise="No permission." />);
    onTestFinished(followRestrictions());
}

test("timeout shows its reason, until the permissions are back", async () => {
    node.on(`GET ${C}/members/me`, () => ({ user: ME, roles: [], timed_out_until: inMs(0) }));
    node.on(`GET ${C}/timeouts/@me`, () => ({ until: inMs(0), reason: "Cool off" }));
    await showClosed();
    await screen.findByText(/You are timed out until .* Reason: Cool off/);
    node.list.details = { permissions: "7" };
    node.pushList();
    await screen.findByText("No permission.");
});

test("newcomer with a self-assigned role is told about raid mode, without a request for a timeout", async () => {
    const timeouts = node.on(`GET ${C}/timeouts/@me`, () => null);
    node.on(`GET ${C}/raid-mode`, () => ({ until: inMs(60_000), joined_after: inMs(-60_000) }));
    node.on(`GET ${C}/members/me`, () => ({ user: ME, roles: ["rower"], joined_at: inMs(0) }));
    node.list.roles = [{ id: "rower", self_assignable: true } as Role];
    await showClosed();
    await screen.findByText(/^Raid mode is on/);
    expect(timeouts).toEqual([]);
});

test("raid mode banner expires without a push", async () => {
    node.list.details = { permissions: String(bitOf("timeout")) };
    const { rerender } = await show(<div />);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldAdvanceTime: true });
    node.on(`GET ${C}/raid-mode`, () => ({ until: inMs(600_000), joined_after: inMs(-60_000) }));
    rerender(<ModerationBanners community="c" />);
    await screen.findByText(/^Raid mode in Sea/);
    expect(screen.queryByText("End raid mode")).toBeNull();
    await vi.advanceTimersByTimeAsync(2 * 600_000);
    await waitFor(() => expect(screen.queryByText(/^Raid mode in Sea/)).toBeNull());
});

test("block from another device applies without changing the account", async () => {
    const blocked: object[] = [];
    const reads = node.on("GET /v1/users/@me/blocks", () => page(blocked));
    await show(<p />);
    onTestFinished(followBlocks());
    await waitFor(() => expect(reads).toHaveLength(1));
    blocked.push(user("Bo"));
    node.push({ ev: "user", blocks_changed: true });
    await waitFor(() => expect(blockedPeople.get()).toEqual(["bo"]));
    expect(client.state.me.get()).not.toHaveProperty("blocks_changed");
});
