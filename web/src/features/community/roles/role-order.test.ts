import type { Role } from "@hubbub/sdk";
import { expect, test } from "vitest";
import { swapped } from "./role-order.ts";

/** Swaps the role at `at` with the next, among roles named a, b, c… with these positions. */
function swap(positions: number[], at: number) {
    const roles = positions.map((position, index) => ({ id: "abcd"[index], position }) as Role);
    return Object.fromEntries(swapped(roles, roles[at] as Role, roles[at + 1] as Role));
}

test("swapping neighbours moves no other role", () => {
    expect(swap([9, 5, 2, 1], 1)).toEqual({ b: 2, c: 5 });
});

test("raising a tied role shifts only colliding roles", () => {
    expect(swap([1, 1], 0)).toEqual({ b: 2 });
    expect(swap([9, 2, 1, 1], 2)).toEqual({ b: 3, d: 2 });
});
