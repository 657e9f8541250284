import { expect, test } from "vitest";
import { arranged, type Placed, positioned, stepped } from "./room-order.ts";

const room = (id: string, category = "", position = 0): Placed => ({ id, category, position });
const describeOrder = (rooms: readonly Placed[]) =>
    rooms.map(({ id, category }) => (category ? `${category}/${id}` : id));

const HARBOUR = [room("a", "", 0), room("b", "", 1), room("c", "Boats", 2), room("d", "Boats", 3), room("e", "Sea", 4)];

test("categories sort by first room, after uncategorised rooms", () => {
    const rooms = [room("x", "Sea", 0), room("y", "", 5), room("z", "Boats", 1), room("w", "Sea", 9)];
    expect(describeOrder(arranged(rooms))).toEqual(["y", "Sea/x", "Sea/w", "Boats/z"]);
});

test("room moves through its category, then into the next", () => {
    const once = stepped(HARBOUR, "c", 1);
    expect(describeOrder(once)).toEqual(["a", "b", "Boats/d", "Boats/c", "Sea/e"]);
    const twice = stepped(once, "c", 1);
    expect(describeOrder(twice)).toEqual(["a", "b", "Boats/d", "Sea/c", "Sea/e"]);
    expect(describeOrder(stepped(HARBOUR, "c", -1))).toEqual(["a", "b", "c", "Boats/d", "Sea/e"]);
    expect(describeOrder(stepped(HARBOUR, "a", -1))).toEqual(describeOrder(HARBOUR));
    expect(describeOrder(stepped(HARBOUR, "e", 1))).toEqual(describeOrder(HARBOUR));
});

test("move into a gap between positions updates one room", () => {
    const desired = stepped(HARBOUR, "b", -1);
    const all = positioned(desired, "b");
    expect(all.map(({ position }) => position)).toEqual([0, 10, 20, 30, 40]);
    const next = positioned(stepped(all, "d", -1), "d");
    expect(describeOrder(arranged(next))).toEqual(["b", "a", "Boats/d", "Boats/c", "Sea/e"]);
    expect(next.filter((one) => all.find(({ id }) => id === one.id)?.position !== one.position)).toHaveLength(1);
});

test("any move yields the requested order on the server", () => {
    let rooms: readonly Placed[] = HARBOUR;
    for (let turn = 0; turn < 200; turn++) {
        const id = "abcde"[(turn * 7) % 5] ?? "a";
        const desired = stepped(rooms, id, turn % 3 ? 1 : -1);
        rooms = positioned(desired, id);
        expect(describeOrder(arranged(rooms))).toEqual(describeOrder(desired));
    }
});
