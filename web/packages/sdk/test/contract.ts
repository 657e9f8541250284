/** Compares real answers with their schemas in docs/asyncapi.yaml. */

// @ts-expect-error plain JavaScript
import { readContract, requestsOf, resolve } from "../../../tools/generate.mjs";

interface Schema {
    type?: string | string[];
    const?: unknown;
    enum?: unknown[];
    oneOf?: Schema[];
    items?: Schema;
    required?: string[];
    properties?: Record<string, Schema>;
    additionalProperties?: Schema;
}

const contract = readContract();
const requests: { op: string; answer: Schema }[] = requestsOf(contract);

export const OPS = requests.map(({ op }) => op);

/** Each difference between an answer and its schema, including fields that the schema does not describe. */
export const differencesOf = (op: string, answer: unknown): string[] =>
    compare(answer, requests[OPS.indexOf(op)]?.answer ?? {}, op);

function compare(value: unknown, reference: Schema, path: string): string[] {
    const schema: Schema = resolve(contract, reference);
    const wrong = [`${path} is ${JSON.stringify(value)}`];
    if (schema.oneOf) return schema.oneOf.some((one) => !compare(value, one, path).length) ? [] : wrong;
    if ("const" in schema) return value === schema.const ? [] : wrong;
    if (schema.enum) return schema.enum.includes(value) ? [] : wrong;
    const type = value === null ? "null" : Array.isArray(value) ? "array" : typeof value;
    const allowed = [schema.type].flat();
    if (!allowed.includes(type) && !(Number.isInteger(value) && allowed.includes("integer"))) return wrong;
    if (Array.isArray(value)) return value.flatMap((item) => compare(item, schema.items ?? {}, `${path}[]`));
    return type === "object" ? compareFields(value as object, schema, path) : [];
}

function compareFields(value: object, schema: Schema, path: string): string[] {
    const missing = (schema.required ?? []).filter((name) => !(name in value));
    const others = Object.entries(value).flatMap(([name, field]) => {
        const described = schema.properties?.[name] ?? schema.additionalProperties;
        return described ? compare(field, described, `${path}.${name}`) : [`${path}.${name} is not in the contract`];
    });
    return [...missing.map((name) => `${path}.${name} is missing`), ...others];
}
