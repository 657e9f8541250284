/** Syntax highlighting by highlight.js. It and each grammar load on first use. */

import type { LanguageFn } from "highlight.js";
import engine from "highlight.js/lib/core";

export type Token = string | { kind: Kind; children: readonly Token[] };
export type Kind = "keyword" | "string" | "number" | "comment" | "name" | "type" | "added" | "removed";

const LANGUAGES: Record<string, () => Promise<{ default: LanguageFn }>> = {
    bash: () => import("highlight.js/lib/languages/bash"),
    c: () => import("highlight.js/lib/languages/c"),
    cpp: () => import("highlight.js/lib/languages/cpp"),
    csharp: () => import("highlight.js/lib/languages/csharp"),
    css: () => import("highlight.js/lib/languages/css"),
    diff: () => import("highlight.js/lib/languages/diff"),
    go: () => import("highlight.js/lib/languages/go"),
    ini: () => import("highlight.js/lib/languages/ini"),
    java: () => import("highlight.js/lib/languages/java"),
    javascript: () => import("highlight.js/lib/languages/javascript"),
    json: () => import("highlight.js/lib/languages/json"),
    kotlin: () => import("highlight.js/lib/languages/kotlin"),
    php: () => import("highlight.js/lib/languages/php"),
    python: () => import("highlight.js/lib/languages/python"),
    ruby: () => import("highlight.js/lib/languages/ruby"),
    rust: () => import("highlight.js/lib/languages/rust"),
    sql: () => import("highlight.js/lib/languages/sql"),
    swift: () => import("highlight.js/lib/languages/swift"),
    typescript: () => import("highlight.js/lib/languages/typescript"),
    xml: () => import("highlight.js/lib/languages/xml"),
    yaml: () => import("highlight.js/lib/languages/yaml"),
};
const OTHER_NAMES: Record<string, string> = {
    "c++": "cpp",
    "c#": "csharp",
    console: "bash",
    cs: "csharp",
    h: "c",
    hpp: "cpp",
    html: "xml",
    js: "javascript",
    jsx: "javascript",
    kt: "kotlin",
    patch: "diff",
    py: "python",
    python3: "python",
    rb: "ruby",
    rs: "rust",
    sh: "bash",
    shell: "bash",
    svg: "xml",
    toml: "ini",
    ts: "typescript",
    tsx: "typescript",
    yml: "yaml",
    zsh: "bash",
};

/** Maps about forty highlight.js scopes to eight colours. */
const KINDS: Record<string, Kind> = {
    addition: "added",
    attr: "name",
    attribute: "name",
    built_in: "type",
    bullet: "keyword",
    char: "string",
    class: "type",
    code: "string",
    comment: "comment",
    deletion: "removed",
    doctag: "keyword",
    keyword: "keyword",
    link: "string",
    literal: "number",
    meta: "comment",
    name: "keyword",
    number: "number",
    property: "name",
    quote: "comment",
    regexp: "string",
    section: "name",
    selector: "keyword",
    string: "string",
    symbol: "number",
    tag: "keyword",
    template: "keyword",
    title: "name",
    type: "type",
    variable: "name",
};

/** The code in coloured pieces, or null for a language that is not known. */
export async function highlight(code: string, language: string): Promise<readonly Token[] | null> {
    const normalised = language.toLowerCase();
    const name = Object.hasOwn(OTHER_NAMES, normalised) ? (OTHER_NAMES[normalised] ?? normalised) : normalised;
    const load = Object.hasOwn(LANGUAGES, name) ? LANGUAGES[name] : undefined;
    if (!load) return null;
    if (!engine.getLanguage(name)) engine.registerLanguage(name, (await load()).default);
    const result = engine.highlight(code, { language: name, ignoreIllegals: true });
    // Use the token tree instead of the HTML output.
    const { rootNode } = result._emitter as unknown as { rootNode: Node };
    return tokensOf(rootNode.children);
}

interface Node {
    scope?: string;
    children: readonly (string | Node)[];
}

function tokensOf(children: Node["children"]): Token[] {
    return children.flatMap((child) => {
        if (typeof child === "string") return [child];
        const kind = KINDS[child.scope?.split(/[.-]/)[0] ?? ""];
        const inner = tokensOf(child.children);
        return kind ? [{ kind, children: inner }] : inner;
    });
}
