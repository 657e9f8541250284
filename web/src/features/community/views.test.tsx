import { fireEvent, render, screen, waitFor } from "@testing-library/preact";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { client, useRooms } from "@/lib/client.ts";
import { click, node, page, press, refusal, show, textsOf, type } from "@/testing/views.ts";
import { bitOf } from "../../parts/roles/permissions.ts";
import { openDialog, openedDialog } from "../../parts/room/open-dialog.ts";
import CategoryPermissionsDialog from "./category-permissions-dialog.tsx";
import NewCategoryDialog from "./new-category-dialog.tsx";
import { renameCategory } from "./rename-category.ts";
import { RoomOrder } from "./room-order-list.tsx";
import RoomSettingsDialog from "./room-settings-dialog.tsx";

describe("RoomOrder", () => {
    const ORDER = ["general", "harbour", "Work", "repairs"];

    function Rooms({ onRename }: { onRename: (category: string) => void }) {
        return <RoomOrder community="c" rooms={[...useRooms().values()]} onRename={onRename} />;
    }

    async function showOrder() {
        node.rooms[0] = { id: "r", name: "general", position: 10 };
        node.rooms.push({ id: "h", name: "harbour", position: 20 });
        node.rooms.push({ id: "w", name: "repairs", position: 30, category: "Work" });
        const onRename = vi.fn();
        await show(<Rooms onRename={onRename} />);
        await waitFor(() => expect(textsOf("listitem")).toEqual(ORDER));
        return onRename;
    }

    /** Moves a room by keyboard. The delay before it is saved then runs on a fake clock. */
    function move(room: string, ...keys: string[]): void {
        vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
        handle(room).focus();
        press(...keys);
    }

    function skipDelay(): void {
        vi.advanceTimersByTime(1_000);
        vi.useRealTimers();
    }

    const handle = (room: string) => screen.getByRole("button", { name: `Move ${room}` });

    test("arrow keys move a room into a category, announce its place, and save once", async () => {
        const saved = node.on("PATCH /v1/rooms/h", () => ({}));
        await showOrder();
        move("harbour", "ArrowDown", "ArrowDown");
        expect(textsOf("listitem")).toEqual(["general", "Work", "repairs", "harbour"]);
        expect(textsOf("status")).toEqual(["harbour: 3 of 3, Work"]);
        expect(document.activeElement).toBe(handle("harbour"));
        skipDelay();
        await waitFor(() => expect(saved.map(({ body }) => body)).toEqual([{ category: "Work", position: 40 }]));
    });

    test("refused move rolls back", async () => {
        node.on("PATCH /v1/rooms/h", () => refusal(403, "forbidden", "you may not move rooms"));
        await showOrder();
        move("harbour", "ArrowUp");
        expect(textsOf("listitem")).toEqual(["harbour", "general", "Work", "repairs"]);
        skipDelay();
        await waitFor(() => expect(textsOf("listitem")).toEqual(ORDER));
    });

    test("rows make way during a drag, and Escape cancels it", async () => {
        await showOrder();
        fireEvent.pointerDown(handle("general"), { button: 0 });
        // Without a layout every row is at 0, so this is below all of them.
        fireEvent.pointerMove(document.body, { clientY: 100 });
        expect(textsOf("listitem")).toEqual(["harbour", "Work", "repairs", "general"]);
        press("Escape");
        expect(textsOf("listitem")).toEqual(ORDER);
    });

    test("category can be renamed", async () => {
        const onRename = await showOrder();
        await click("button", "Rename Work");
        expect(onRename.mock.calls).toEqual([["Work"]]);
    });
});

test("retrying a private category duplicates neither it nor its role", async () => {
    node.list.details = { permissions: String(bitOf("administrator")) };
    const roles = node.on("POST /v1/communities/c/roles", () => ({ id: "crew", name: "Crew" }));
    const categories = node.on("POST /v1/communities/c/categories", () => ({}));
    const rooms = node.on("POST /v1/communities/c/rooms", ({ body }) =>
        body.name === "general" ? refusal(409, "conflict", "that name is taken") : { id: "b" },
    );
    await show(<NewCategoryDialog community="c" onClose={() => {}} />);
    type(screen.getByLabelText("Category name"), "Staff");
    await click("switch", "Private category");
    type(screen.getByLabelText("New role that can see it"), "Crew");
    type(screen.getByLabelText("First room"), "general");
    await click("button", "Create category");
    await screen.findByText("That name is taken.");
    type(screen.getByLabelText("First room"), "bridge");
    await click("button", "Create category");
    await waitFor(() => expect(location.pathname).toBe("/rooms/b"));
    expect(roles).toHaveLength(1);
    expect(categories.map(({ body }) => body)).toEqual([{ name: "Staff", visible_to: ["crew"] }]);
    expect(rooms[1]?.body).toEqual({ name: "bridge", category: "Staff" });
});

describe("moving a room into a category", () => {
    const HIDDEN = [{ id: "c", kind: "role" as const, allow: "0", deny: String(bitOf("view")) }];

    function setUp(own: object[] = [], permissions = bitOf("administrator")) {
        node.rooms[0] = { id: "r", name: "general", position: 10, slow_mode_s: 0, permissions: String(permissions) };
        node.rooms.push({ id: "l", name: "log", position: 20, category: "Staff" });
        node.list.categories = [{ name: "Staff", overwrites: HIDDEN }];
        node.on("GET /v1/rooms/r/overwrites", () => page(own));
        onTestFinished(() => openDialog(null));
        return node.on("PATCH /v1/rooms/r", () => ({}));
    }
    const QUESTION = { kind: "category-permissions", community: "c", category: "Staff", rooms: ["r"] };

    test("room settings match the category case-insensitively and prompt for permissions", async () => {
        const saved = setUp();
        await show(<RoomSettingsDialog room="r" onClose={() => {}} />);
        type(screen.getByLabelText("Category"), " sTAFF");
        await click("button", "Save");
        await waitFor(() => expect(openedDialog.get()).toEqual(QUESTION));
        expect(saved[0]?.body.category).toBe("Staff");
    });

    test("room list prompts for permissions", async () => {
        setUp();
        await show(<div />);
        render(<RoomOrder community="c" rooms={[...client.state.rooms.get().values()]} onRename={() => {}} />);
        screen.getByRole("button", { name: "Move general" }).focus();
        press("ArrowDown");
        await waitFor(() => expect(openedDialog.get()).toEqual(QUESTION));
    });

    test.each([
        ["asks", [], QUESTION],
        ["does not ask about a room that has the same overwrites", HIDDEN, null],
    ])("merging categories %s", async (_, own, asked) => {
        setUp(own);
        Object.assign(node.rooms[0] ?? {}, { category: "Work" });
        await show(<div />);
        await renameCategory("c", "Work", "staff");
        expect(openedDialog.get()).toEqual(asked);
    });

    test("copies the overwrites on request", async () => {
        setUp();
        const copied = node.on("POST /v1/rooms/r/overwrites/copy", () => null);
        await show(<CategoryPermissionsDialog community="c" category="Staff" rooms={["r"]} onClose={() => {}} />);
        await screen.findByText(/hide a room from everyone/);
        await click("button", "Use them");
        await waitFor(() => expect(copied).toHaveLength(1));
    });
});
