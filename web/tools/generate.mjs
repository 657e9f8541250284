/** `npm run generate`: writes the SDK's request types and rights from the WebSocket contract, docs/asyncapi.yaml. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";

const SCRIPT = fileURLToPath(import.meta.url);
const CONTRACT = join(SCRIPT, "../../../docs/asyncapi.yaml");
export const FOLDER = join(SCRIPT, "../../packages/sdk/src/gen");

/** Schemas that gen/server.ts already has, by their name there. All others are written out in place. */
const SERVER_TYPES = {
    Community: "Community",
    CommunityId: "CommunityId",
    Hit: "SearchHit",
    Message: "Message",
    Preferences: "Preferences",
    Presence: "Presence",
    RoomId: "RoomId",
    RoomState: "RoomState",
    Seq: "Seq",
    ListChange: "ListChange",
    Time: "Timestamp",
    User: "User",
    UserId: "UserId",
};
const PRIMITIVES = { string: "string", integer: "number", number: "number", boolean: "boolean", null: "null" };

export const readContract = () => parse(readFileSync(CONTRACT, "utf8"));

/** Follows `$ref` until it reaches a definition. */
export function resolve(contract, node) {
    if (!node.$ref) return node;
    const [, ...path] = node.$ref.split("/");
    const target = path.reduce((parent, name) => parent?.[name], contract);
    if (!target) throw new Error(`the contract has no ${node.$ref}`);
    return resolve(contract, target);
}

/** Each request with the schemas of its fields and of its answer. */
export function requestsOf(contract) {
    const operations = Object.values(contract.operations).filter(({ reply }) => reply);
    return operations.map(({ summary, messages, reply }) => {
        const { payload } = resolve(contract, messages[0]);
        const { id: _, op, ...properties } = payload.properties;
        const answer = resolve(contract, reply.messages[0]).payload.properties.ok;
        return { op: op.const, summary, fields: { ...payload, properties }, answer };
    });
}

const indent = (lines) => lines.join("\n").replace(/^/gm, "    ");
const comment = (text) => (text ? [`/** ${text} */`] : []);

/** The TypeScript type of a schema. With `how.readonly`, its arrays are read-only. */
function typeOf(schema, how) {
    if (schema.$ref) {
        const known = SERVER_TYPES[schema.$ref.split("/").at(-1)];
        return known ? `server.${known}` : typeOf(resolve(how.contract, schema), how);
    }
    if ("const" in schema) return JSON.stringify(schema.const);
    if (schema.enum) return schema.enum.map((value) => JSON.stringify(value)).join(" | ");
    if (schema.oneOf) return schema.oneOf.map((one) => typeOf(one, how)).join(" | ");
    if (Array.isArray(schema.type)) return schema.type.map((type) => typeOf({ ...schema, type }, how)).join(" | ");
    if (schema.type === "array") return `${how.readonly ? "ReadonlyArray" : "Array"}<${typeOf(schema.items, how)}>`;
    if (schema.type === "object") return objectOf(schema, how);
    if (!PRIMITIVES[schema.type]) throw new Error(`no TypeScript type for ${JSON.stringify(schema)}`);
    return PRIMITIVES[schema.type];
}

function objectOf({ properties = {}, required = [], additionalProperties }, how) {
    if (additionalProperties) return `Record<string, ${typeOf(additionalProperties, how)}>`;
    const lines = Object.entries(properties).flatMap(([name, schema]) => [
        ...comment(schema.description),
        `${name}${required.includes(name) ? "" : "?"}: ${typeOf(schema, how)};`,
    ]);
    return lines.length ? `{\n${indent(lines)}\n}` : "Record<string, never>";
}

function requestsFile(contract) {
    const entries = requestsOf(contract).flatMap(({ op, summary, fields, answer }) => [
        ...comment(summary),
        `${op}: {`,
        indent([
            `fields: ${typeOf(fields, { contract, readonly: true })};`,
            `answer: ${typeOf(answer, { contract })};`,
        ]),
        "};",
    ]);
    return `import type * as server from "./server.ts";\n\nexport interface Requests {\n${indent(entries)}\n}\n`;
}

function rightsFile(contract) {
    const camelCase = (name) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
    const bits = Object.entries(contract.channels.socket["x-permission-bits"]);
    return `export const Right = {\n${indent(bits.map(([name, bit]) => `${camelCase(name)}: ${bit},`))}\n} as const;\n`;
}

/** The contents of the generated files, by name. */
export function generate(contract = readContract()) {
    const header = (what) => `/** ${what} Generated from docs/asyncapi.yaml by \`npm run generate\`: do not edit. */\n\n`;
    return {
        "requests.ts": header("The fields and the answer of each request.") + requestsFile(contract),
        "rights.ts": header("The bit of each right.") + rightsFile(contract),
    };
}

if (process.argv[1] === SCRIPT) {
    for (const [name, source] of Object.entries(generate())) writeFileSync(join(FOLDER, name), source);
}
