/** Room ordering, and the position updates that a reorder needs. Pure. */

import type { RoomId } from "@hubbub/sdk";

export interface Placed {
    readonly id: RoomId;
    /** "" for none. */
    readonly category: string;
    readonly position: number;
}

/** Positions are spaced apart, so that a move usually updates only one room. */
const STEP = 10;

/** Sorts rooms by position. Categories sort by their first room, after uncategorised rooms. */
export function arranged<T extends Placed>(rooms: readonly T[]): T[] {
    const sorted = [...rooms].sort(
        (one, other) => one.position - other.position || (one.id < other.id ? -1 : one.id > other.id ? 1 : 0),
    );
    const categories = new Map<string, T[]>([["", []]]);
    for (const room of sorted) categories.set(room.category, [...(categories.get(room.category) ?? []), room]);
    return [...categories.values()].flat();
}

/** Moves a room one place up or down. At the edge of its category, it enters the adjacent one. */
export function stepped<T extends Placed>(order: readonly T[], id: RoomId, by: 1 | -1): T[] {
    const at = order.findIndex((room) => room.id === id);
    const room = order[at];
    if (!room) return [...order];
    const neighbour = order[at + by];
    if (!neighbour || neighbour.category !== room.category) {
        const category = neighbour?.category ?? (by < 0 ? "" : room.category);
        return order.map((one) => (one === room ? { ...room, category } : one));
    }
    return movedTo(order, id, at + by, room.category);
}

/** Moves a room to the index `to` among the other rooms. */
export function movedTo<T extends Placed>(order: readonly T[], id: RoomId, to: number, category: string): T[] {
    const room = order.find((one) => one.id === id);
    if (!room) return [...order];
    const others = order.filter((one) => one.id !== id);
    return [...others.slice(0, to), { ...room, category }, ...others.slice(to)];
}

/** Assigns positions for the given order: only to `moved` if possible, otherwise to all rooms. */
export function positioned<T extends Placed>(desired: readonly T[], moved: RoomId): T[] {
    const at = desired.findIndex((room) => room.id === moved);
    const before = desired[at - 1]?.position ?? -1;
    const after = desired[at + 1]?.position ?? before + 2 * STEP;
    const between = Math.floor((before + after) / 2);
    const one = desired.map((room) => (room.id === moved ? { ...room, position: between } : room));
    if (between > before && between < after && isSameOrder(arranged(one), desired)) return one;
    return desired.map((room, index) => ({ ...room, position: index * STEP }));
}

export const isSameOrder = (one: readonly Placed[], other: readonly Placed[]): boolean =>
    one.length === other.length &&
    one.every((room, at) => room.id === other[at]?.id && room.category === other[at]?.category);
