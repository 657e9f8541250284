import { fireEvent, screen, waitFor } from "@testing-library/preact";
import { describe, expect, test, vi } from "vitest";
import { useRooms } from "@/lib/client.ts";
import { click, node, press, refusal, show, textsOf } from "@/testing/views.ts";
import { RoomOrder } from "./room-order-list.tsx";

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

    test("a move that the server refuses is taken back", async () => {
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

    test("a category can be renamed", async () => {
        const onRename = await showOrder();
        await click("button", "Rename Work");
        expect(onRename.mock.calls).toEqual([["Work"]]);
    });
});
