// @vitest-environment node

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
// @ts-expect-error plain JavaScript
import { FOLDER, generate, readContract } from "../../../tools/generate.mjs";
import { can, Right } from "../src/index.ts";

test.each(Object.entries<string>(generate()))("gen/%s matches the contract", (name, source) => {
    const remedy = `gen/${name} is stale: run \`npm run generate\` in web/ and commit the result`;
    expect(readFileSync(join(FOLDER, name), "utf8"), remedy).toBe(source);
});

test("schema that the generator cannot express is an error", () => {
    const contract = readContract();
    contract.components.messages.SendRequest.payload.properties.text = { allOf: [] };
    expect(() => generate(contract)).toThrow("no TypeScript type");
});

test("permissions are read by bit, and administrators have all", () => {
    expect(Right).toMatchObject({ view: 0, manageCommunity: 21, manageEmoji: 22, publish: 29, administrator: 40 });
    expect([can(1n << 29n, "publish"), can(1n << 29n, "send"), can(undefined, "view")]).toEqual([true, false, false]);
    expect(can(1n << 40n, "moveMessages")).toBe(true);
});
