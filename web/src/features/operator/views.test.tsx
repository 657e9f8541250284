import type { Account, BackupFile, BackupStanding, ClusterView, MemberView } from "@hubbub/sdk";
import { fireEvent, render, screen, waitFor } from "@testing-library/preact";
import { describe, expect, test, vi } from "vitest";
import { click, node, page, refusal, show, type, user } from "@/testing/views.ts";
import { Toasts } from "@/ui/toasts.tsx";
import { Accounts } from "./accounts.tsx";
import { Backups } from "./backups.tsx";
import { Jobs } from "./jobs.tsx";
import { NodeTable } from "./node-table.tsx";

describe("Accounts", () => {
    const USERS = "/v1/admin/users";

    const account = (name: string): Account => ({
        ...user(name),
        email: null,
        owner: false,
        disabled: false,
        imported: false,
    });

    /** Yuki and Omar are on the first page, and Zoe is on the second. */
    async function showAccounts() {
        node.on(`GET ${USERS}`, ({ query: { name, cursor } }) => {
            if (name) return page(name === "zoe" ? [account("Zoe")] : []);
            return cursor ? page([account("Zoe")]) : page([account("Yuki"), account("Omar")], "2");
        });
        await show(<Accounts />);
        await screen.findByText("Yuki");
    }

    const listed = () =>
        screen
            .queryAllByRole("button", { name: /^Actions for/ })
            .map((button) => button.getAttribute("aria-label")?.replace("Actions for ", ""));

    test("further accounts are loaded on request", async () => {
        await showAccounts();
        await click("button", "Show more");
        await waitFor(() => expect(listed()).toEqual(["Yuki", "Omar", "Zoe"]));
        expect(screen.queryByRole("button", { name: "Show more" })).toBeNull();
    });

    test("search matches part of a listed name, or the whole name of any account", async () => {
        await showAccounts();
        const field = screen.getByLabelText("Find an account");
        type(field, "MAR");
        await waitFor(() => expect(listed()).toEqual(["Omar"]));
        type(field, "zoe");
        await waitFor(() => expect(listed()).toEqual(["Zoe"]));
    });

    test("account is disabled with a successor, and can be enabled again", async () => {
        const disabled = node.on(`POST ${USERS}/yuki/disable`, () => ({ ...account("Yuki"), disabled: true }));
        node.on(`POST ${USERS}/yuki/enable`, () => account("Yuki"));
        await showAccounts();
        await click("button", "Actions for Yuki");
        await click("menuitem", "Disable");
        type(screen.getByLabelText("New owner"), " Omar ");
        await click("button", "Disable");
        await screen.findByText("Disabled");
        expect(disabled.map(({ body }) => body)).toEqual([{ successor: "omar" }]);
        await click("button", "Actions for Yuki");
        await click("menuitem", "Enable");
        await waitFor(() => expect(screen.queryByText("Disabled")).toBeNull());
    });

    test("refusal to list more accounts is shown", async () => {
        await showAccounts();
        render(<Toasts />);
        node.on(`GET ${USERS}`, () => refusal(403, "forbidden", "only owners may list accounts"));
        await click("button", "Show more");
        await screen.findByText("Only owners may list accounts.");
    });

    test("refusal to enable an account is shown", async () => {
        node.on(`GET ${USERS}`, () => page([{ ...account("Yuki"), disabled: true }]));
        node.on(`POST ${USERS}/yuki/enable`, () => refusal(403, "forbidden", "only owners may enable accounts"));
        await show(<Accounts />);
        render(<Toasts />);
        await click("button", "Actions for Yuki");
        await click("menuitem", "Enable");
        await screen.findByText("Only owners may enable accounts.");
    });

    test("new account needs a free name, and ends with a link for choosing the password", async () => {
        node.on(`POST ${USERS}`, ({ body }) =>
            body.name === "yuki" ? refusal(409, "conflict", "taken", { field: "name" }) : account("Lena"),
        );
        node.on(`POST ${USERS}/lena/reset-password`, () => ({ ...account("Lena"), path: "/reset#secret" }));
        await showAccounts();
        await click("button", "New account");
        type(screen.getByLabelText("Username"), "yuki");
        await click("button", "Create account");
        await screen.findByText("yuki is taken. Choose another one.");
        type(screen.getByLabelText("Username"), "lena");
        await click("button", "Create account");
        await screen.findByRole("dialog", { name: "A link for Lena" });
        expect(screen.getByDisplayValue(`${location.origin}/reset#secret`)).toBeTruthy();
        expect(listed()).toEqual(["Lena", "Yuki", "Omar"]);
    });
});

describe("Backups", () => {
    const BACKUPS = "/v1/admin/backups";
    const CUT = new Date(Date.now() - 3 * 3_600_000).toISOString();
    const NONE: BackupStanding = {
        last: null,
        running: null,
        due: null,
        failure: null,
        missed: false,
        scheduled: true,
    };
    const MADE: BackupStanding = { ...NONE, last: { cut: CUT, bytes: 2_000, file: "/backups/new.hub", node: 1 } };

    function showBackups(standing: BackupStanding, files: Partial<BackupFile>[] = []) {
        const items = files.map((file) => ({ cut: CUT, bytes: 2_000, ...file }));
        node.on(`GET ${BACKUPS}`, () => standing);
        node.on(`GET ${BACKUPS}/files`, () => ({ folder: "/backups", node: 1, items }));
        return show(<Backups />);
    }

    test("server without backups or a schedule is warned about both", async () => {
        await showBackups({ ...NONE, scheduled: false });
        await screen.findByText("The folder is empty.");
        expect(screen.getByText("No backups yet")).toBeTruthy();
        expect(screen.getByText(/every = "24h"/)).toBeTruthy();
    });

    test("failures and damaged files are pointed out, and the newest file can be verified", async () => {
        const files = [{ file: "/backups/new.hub" }, { file: "/backups/old.hub", state: "damaged" as const }];
        await showBackups({ ...MADE, missed: true, failure: "the disk is full" }, files);
        await screen.findByText("Damaged");
        expect(screen.getByText("The last backup failed. The disk is full.")).toBeTruthy();
        expect(screen.getByText(/^A scheduled backup is overdue/)).toBeTruthy();
        const command = screen.getByRole<HTMLInputElement>("textbox", { name: "Verify a backup" });
        expect(command.value).toBe("hubbub backup verify /backups/new.hub");
        expect(screen.queryByText(/every = "24h"/)).toBeNull();
    });

    test("backup that is started shows its progress, and then its result", async () => {
        const running = { ...NONE, running: { rows: 1, rows_total: 4, since: CUT } };
        node.on(`POST ${BACKUPS}/run`, () => {
            node.on(`GET ${BACKUPS}`, () => running);
            return running;
        });
        await showBackups(NONE);
        await click("button", "Back up now");
        const progress = await screen.findByRole<HTMLProgressElement>("progressbar", { name: "Backup in progress" });
        expect(progress.value).toBe(0.25);
        node.on(`GET ${BACKUPS}`, () => MADE);
        // Returning to the tab reads the state at once, without waiting for the next poll.
        fireEvent(document, new Event("visibilitychange"));
        await screen.findByText("Last backup 3 hours ago");
        expect(screen.queryByRole("progressbar")).toBeNull();
    });

    test("backup too soon after the last one is explained", async () => {
        node.on(`POST ${BACKUPS}/run`, () => refusal(429, "rate_limited", "too soon"));
        await showBackups(MADE);
        await click("button", "Back up now");
        await screen.findByText(/^The last backup is less than ten minutes old/);
    });
});

describe("NodeTable", () => {
    const NODES = "POST /v1/admin/cluster/nodes";

    /** Shows north (node 1, the leader and the one that serves the page) and the other members, numbered from 2. */
    async function showTable(...others: Partial<MemberView>[]) {
        const member = { state: "up", shards: 4, votes: true, zone: "", addresses: [] };
        const members = [{ name: "north" }, ...others].map((one, at) => ({ ...member, node: at + 1, ...one }));
        const cluster = { members, node: 1, leader: 1, voters: [1, 2, 3], shards: 12, moving: 0 } as ClusterView;
        const onChange = vi.fn();
        const now = { nodes: undefined, samples: [], cores: () => null };
        await show(<NodeTable cluster={cluster} now={now} onChange={onChange} />);
        return onChange;
    }

    const row = (name: string) => screen.getByRole("row", { name: new RegExp(`^${name}`) }).textContent;

    async function choose(name: string, action: string) {
        await click("button", `Actions for ${name}`);
        await click("menuitem", action);
    }

    test("each row shows the node's role and state", async () => {
        await showTable(
            { name: "east", state: "draining", shards: 1 },
            { name: "south", state: "draining", shards: 0, votes: false },
            { name: "west", state: "down", silence_ms: 12_000 },
            { name: "isle", fault: "disk full" },
        );
        expect(row("north")).toMatch(/You are here.*Leader.*Up/);
        expect(row("east")).toMatch(/Voter.*Draining, 1 shard left/);
        expect(row("south")).toMatch(/Worker.*Drained/);
        expect(row("west")).toMatch(/Down, no response for 12 sec/);
        expect(row("isle")).toContain("Down");
    });

    test("draining a node requires confirmation", async () => {
        const drained = node.on(`${NODES}/2/drain`, () => ({}));
        const onChange = await showTable({ name: "east" });
        await choose("east", "Drain");
        expect(screen.getByRole("dialog", { name: "Drain east" }).textContent).toContain("its 4 shards");
        expect(drained).toHaveLength(0);
        await click("button", "Drain");
        await waitFor(() => expect(screen.queryByRole("dialog")).toBeNull());
        expect(drained).toHaveLength(1);
        expect(onChange).toHaveBeenCalledOnce();
    });

    test("vanished node is shown, and can be dismissed", async () => {
        const dismissed = node.on(`${NODES}/7/dismiss`, () => ({}));
        const vanished = [{ node: 7, name: "east", address: "east:7400", since: null }];
        const cluster = { members: [] as MemberView[], vanished, shards: 12, moving: 0 } as ClusterView;
        const now = { nodes: undefined, samples: [], cores: () => null };
        await show(<NodeTable cluster={cluster} now={now} onChange={vi.fn()} />);
        expect(row("east")).toContain("Vanished");
        await click("button", "Dismiss");
        await click("button", "Stop reporting");
        await waitFor(() => expect(dismissed).toHaveLength(1));
    });

    test("removing a node requires its name", async () => {
        const removed = node.on(`${NODES}/2/remove`, () => ({}));
        await showTable({ name: "east" });
        await choose("east", "Remove");
        expect(screen.getByRole("dialog").textContent).toContain("2 voters are left");
        await click("button", "Remove");
        await screen.findByText("The text does not match.");
        expect(removed).toHaveLength(0);
        type(screen.getByLabelText("Type east to confirm"), "east");
        await click("button", "Remove");
        await waitFor(() => expect(removed).toHaveLength(1));
    });

    test("refusal is shown in the dialog, which stays open", async () => {
        node.on(`${NODES}/2/undrain`, () => refusal(409, "conflict", "the cluster has no leader"));
        const onChange = await showTable({ name: "east", state: "draining" });
        await choose("east", "Return to service");
        await click("button", "Return to service");
        await waitFor(() => expect(screen.getByRole("dialog").textContent).toContain("The cluster has no leader."));
        expect(onChange).not.toHaveBeenCalled();
    });
});

describe("Jobs", () => {
    test("abandoned job shows its error until retried", async () => {
        const counts = { waiting: 0, oldest_s: 0, done_total: 7, failed_total: 1, given_up_total: 1 };
        const kind = { kind: "mail", shape: "queue", error: null, given_up: 1, ...counts };
        const since = "2026-11-22T12:00:00.000Z";
        const job = { id: "1", kind: "mail", state: "given_up", since, attempts: 3, error: "the server refuses" };
        node.on("GET /v1/admin/job-kinds", () => ({ kinds: [{ ...kind }] }));
        node.on("GET /v1/admin/jobs", () => page([job]));
        node.on("POST /v1/admin/jobs/1/retry", () => {
            kind.given_up = 0;
            return job;
        });
        await show(<Jobs />);
        await screen.findByText("The server refuses.");
        expect(screen.queryByText("Nothing is failing")).toBeNull();
        await click("button", "Retry now");
        await screen.findByText("Nothing is failing");
    });
});
