import { readFile, writeFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { minify } from "terser";
import { defineConfig, type Plugin } from "vite";
import { chunkOf } from "./tools/chunks.ts";

const path = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));
/** Where `npm run dev` sends what the node answers. */
const node = process.env.HUBBUB_URL ?? "http://127.0.0.1:8080";

const NODE_TESTS = "packages/sdk/test/node.test.ts";

/** Names in the page what its styles and its first script ask for, so that it comes together with them. */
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

/** Leaves an icon its lines, which is all that src/ui/icon.ts draws it from. */
const bareIcons: Plugin = {
    name: "bare-icons",
    transform: {
        filter: { id: /\/lucide-react\/dist\/esm\/icons\// },
        handler: (code) => ({
            code: code.replace(/ (name|size|key): ("[^"]*"|\d+),?|,?\s*aliases: \[[^\]]*\]|^__iconData\.node;/gm, ""),
            map: null,
        }),
    },
};

/** Minifies what every visit waits for once more. Terser is too slow for all files, but its output is smaller. */
const shrinkFirst: Plugin = {
    name: "shrink-first",
    generateBundle: {
        order: "post",
        async handler(_, bundle) {
            for (const part of Object.values(bundle)) {
                if (part.type !== "chunk" || !part.isEntry) continue;
                part.code =
                    (await minify(part.code, { module: true, ecma: 2020, compress: { passes: 2 } })).code ?? part.code;
            }
        },
    },
    async writeBundle({ dir }) {
        const source = await readFile(path("./public/appearance.js"), "utf8");
        await writeFile(`${dir}/appearance.js`, (await minify(source, { toplevel: true })).code ?? source);
    },
};

/**
 * Nearly all of the first script runs at once. Chromium, told so, compiles it beside the page while it comes, and not
 * function by function when each is called.
 */
const compileAhead: Plugin = {
    name: "compile-ahead",
    generateBundle: {
        // What Vite puts at the start of a file comes after this line.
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

/** Names of classes as short as can be: a hash in each costs more than all else that a row says in its classes. */
const classNames = new Map<string, string>();
function shortClassName(name: string, file: string): string {
    const key = `${file} ${name}`;
    const known = classNames.get(key) ?? `c${classNames.size.toString(36)}`;
    classNames.set(key, known);
    return known;
}

export default defineConfig(({ command, mode }) => ({
    plugins: [bareIcons, preload, shrinkFirst, compileAhead, listParts],
    resolve: {
        alias: [
            // Preact is a fifth of React's size. Without these lines, and with react installed, the client runs on React.
            { find: /^react$/, replacement: "preact/compat" },
            { find: /^react-dom$/, replacement: "preact/compat" },
            { find: /^react-dom\/client$/, replacement: "preact/compat/client" },
            { find: /^react\/jsx-(dev-)?runtime$/, replacement: "preact/jsx-runtime" },
            { find: /^\.\.\/createLucideIcon\.mjs$/, replacement: path("./src/ui/icon.ts") },
            // It is there for React 17.
            { find: /^use-sync-external-store\/shim\/index\.js$/, replacement: "preact/compat" },
            { find: "\0vite/preload-helper.js", replacement: path("./src/lib/load-part.ts") },
            { find: /^@\//, replacement: path("./src/") },
            // Its package is JavaScript for programs; the page takes the source.
            { find: /^@hubbub\/sdk$/, replacement: path("./packages/sdk/src/index.ts") },
        ],
    },
    css: {
        modules: {
            localsConvention: "camelCaseOnly",
            ...(command === "build" ? { generateScopedName: shortClassName } : {}),
        },
    },
    build: {
        target: ["chrome120", "firefox128", "safari17"],
        assetsInlineLimit: 0,
        manifest: true,
        // Without a list of all scripts in the first one. The service worker has the others soon.
        modulePreload: {
            polyfill: false,
            resolveDependencies: (_, files) => files.filter((file) => file.endsWith(".css")),
        },
        rolldownOptions: {
            // Terser is known to take most of the time.
            checks: { bundlerTimings: false },
            output: {
                codeSplitting: {
                    groups: [
                        { name: "first", tags: ["$initial"], priority: 1, includeDependenciesRecursively: false },
                        { name: chunkOf, debugName: "later", includeDependenciesRecursively: false },
                    ],
                },
            },
            // Libraries mark what a server must not run; here is none.
            onLog: (level, log, report) => void (log.code === "MODULE_LEVEL_DIRECTIVE" || report(level, log)),
        },
    },
    server: {
        port: 5173,
        // A node takes sockets from pages of its own origin alone.
        proxy: { "/v1": { target: node, ws: true, changeOrigin: true, rewriteWsOrigin: true }, "/c/": node },
    },
    test: {
        environment: "happy-dom",
        // Node.js 20 has a WebSocket only with it.
        execArgv: ["--experimental-websocket"],
        // Those that start a node have a command of their own: `npm run test:node`.
        include: mode === "node" ? [NODE_TESTS] : ["src/**/*.test.{ts,tsx}", "packages/*/test/**/*.test.ts"],
        exclude: mode === "node" ? [] : [NODE_TESTS],
    },
}));
