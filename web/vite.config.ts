import { readFile, writeFile } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { defineConfig, minify, type Plugin } from "vite";
import { chunkOf } from "./tools/chunks.ts";
import { coreTextsOnly } from "./tools/core-texts.ts";
import { countLines } from "./tools/count-lines.ts";

const path = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));
/** The node that `npm run dev` proxies API requests to. */
const node = process.env.HUBBUB_URL ?? "http://127.0.0.1:8080";

const NODE_TESTS = "packages/sdk/test/node.test.ts";

/** Lists the font and the sign-in files in the page, so that they load in parallel with the first script. */
const preload: Plugin = {
    name: "preload",
    transformIndexHtml: {
        order: "post",
        handler(_, { bundle = {} }) {
            const find = (pattern: RegExp) => Object.keys(bundle).filter((file) => pattern.test(file));
            const font = { rel: "preload", as: "font", type: "font/woff2", crossorigin: true };
            const links = [...find(/figtree-latin-wght.*\.woff2$/).map((file) => ({ ...font, href: `/${file}` }))];
            // For `public/appearance.js`, which knows who is signed in.
            const signIn = {
                name: "sign-in",
                content: find(/sign-in-.*\.(js|css)$/)
                    .map((file) => `/${file}`)
                    .join(" "),
            };
            return [
                { tag: "meta", attrs: signIn, injectTo: "head-prepend" },
                ...links.map((attrs) => ({ tag: "link", attrs, injectTo: "head" }) as const),
            ];
        },
    },
};

/** Vite copies `public/` unchanged, but this script blocks rendering. */
const minifyAppearance: Plugin = {
    name: "minify-appearance",
    async writeBundle({ dir }) {
        const source = await readFile(path("./public/appearance.js"), "utf8");
        await writeFile(`${dir}/appearance.js`, (await minify("appearance.js", source)).code);
    },
};

/**
 * Nearly all of the first script runs at once. This hint makes Chromium compile it in the background while it
 * downloads, rather than each function on its first call.
 */
const compileAhead: Plugin = {
    name: "compile-ahead",
    generateBundle: {
        // Runs last, so that the hint precedes the code that Vite prepends.
        order: "post",
        handler(_, bundle) {
            for (const part of Object.values(bundle)) {
                if (part.type === "chunk" && part.isEntry) part.code = `//# allFunctionsCalledOnLoad\n${part.code}`;
            }
        },
    },
};

/** Lists the scripts and styles that are loaded later, for the service worker to keep. */
const listParts: Plugin = {
    name: "list-parts",
    generateBundle(_, bundle) {
        const parts = Object.keys(bundle).filter((file) => /^assets\/.*\.(js|css)$/.test(file));
        this.emitFile({
            type: "asset",
            fileName: "parts.json",
            source: JSON.stringify(parts.map((file) => `/${file}`)),
        });
    },
};

export default defineConfig(({ mode }) => ({
    plugins: process.env.HUBBUB_WEB_COVERAGE
        ? [countLines, preload, listParts]
        : [coreTextsOnly, preload, minifyAppearance, compileAhead, listParts],
    resolve: {
        alias: [
            // Preact is a fifth of React's size. Without these lines, and with react installed, the client runs on React.
            { find: /^react$/, replacement: "preact/compat" },
            { find: /^react-dom$/, replacement: "preact/compat" },
            { find: /^react-dom\/client$/, replacement: "preact/compat/client" },
            { find: /^react\/jsx-(dev-)?runtime$/, replacement: "preact/jsx-runtime" },
            { find: /^\.\.\/createLucideIcon\.mjs$/, replacement: path("./src/ui/icon.ts") },
            // Only React 17 needs this shim.
            { find: /^use-sync-external-store\/shim\/index\.js$/, replacement: "preact/compat" },
            { find: "\0vite/preload-helper.js", replacement: path("./src/lib/load-chunk.ts") },
            { find: /^@\//, replacement: path("./src/") },
            // The package exports compiled JavaScript for programs; the page uses the source.
            { find: /^@hubbub\/sdk$/, replacement: path("./packages/sdk/src/index.ts") },
        ],
    },
    css: { modules: { localsConvention: "camelCaseOnly" } },
    build: {
        target: ["chrome120", "firefox128", "safari17"],
        assetsInlineLimit: 0,
        manifest: true,
        // Keeps the list of all scripts out of the first one. The service worker caches them soon anyway.
        modulePreload: {
            polyfill: false,
            resolveDependencies: (_, files) => files.filter((file) => file.endsWith(".css")),
        },
        rolldownOptions: {
            output: {
                codeSplitting: {
                    groups: [
                        { name: "first", tags: ["$initial"], priority: 1, includeDependenciesRecursively: false },
                        { name: chunkOf, debugName: "later", includeDependenciesRecursively: false },
                    ],
                },
            },
            // "use client" directives in libraries are irrelevant without server rendering.
            onLog: (level, log, report) => void (log.code === "MODULE_LEVEL_DIRECTIVE" || report(level, log)),
        },
    },
    server: {
        port: 5173,
        // A node only accepts WebSockets from its own origin.
        proxy: { "/v1": { target: node, ws: true, changeOrigin: true, rewriteWsOrigin: true }, "/c/": node },
    },
    test: {
        environment: "happy-dom",
        // Each file gets fresh globals and modules in a VM context, but workers start and load happy-dom only once.
        pool: mode === "node" ? "forks" : "vmForks",
        // Never one: with a single worker, Vitest would run all files in the same context.
        maxWorkers: Math.max(2, availableParallelism() - 1),
        // Waits end as soon as their condition holds. These limits only catch hangs, so they allow for a busy machine.
        testTimeout: 60_000,
        hookTimeout: 60_000,
        expect: { poll: { timeout: 20_000 } },
        // Node.js 20 needs this flag for WebSocket.
        execArgv: ["--experimental-websocket"],
        // Tests that start a node have their own command: `npm run test:node`.
        include: mode === "node" ? [NODE_TESTS] : ["src/**/*.test.{ts,tsx}", "packages/*/test/**/*.test.ts"],
        exclude: mode === "node" ? [] : [NODE_TESTS],
        coverage: {
            provider: "istanbul",
            include: ["src/**/*.{ts,tsx}", "packages/sdk/src/**/*.ts"],
            reporter: ["lcovonly"],
            reportOnFailure: true,
        },
    },
}));
