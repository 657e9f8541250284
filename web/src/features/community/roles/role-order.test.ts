import type { Role } from "@hubbub/sdk";
import { expect, test } from "vitest";
import { draftFrom, type Preset } from "./role-draft.ts";
import { roleBelowNew, swapped } from "./role-order.ts";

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

test("new role goes above those with fewer powers, and above no other", () => {
    const below = (preset: Preset, ...existing: Preset[]) =>
        roleBelowNew(
            existing.map((id, at) => ({
                id,
                name: id,
                colour: null,
                position: 9 - at,
                permissions: `${draftFrom(id).permissions}`,
            })),
            draftFrom(preset).permissions,
        )?.id;
    expect(below("moderator", "interest")).toBe("interest");
    expect(below("moderator", "administrator", "helper", "interest")).toBe("helper");
    expect(below("administrator", "moderator", "interest")).toBe("moderator");
    expect(below("moderator", "interest", "administrator")).toBeUndefined();
    expect(below("interest", "moderator", "interest")).toBeUndefined();
});
