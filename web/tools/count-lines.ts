/** Instruments a build for `tests/coverage`; e2e/coverage.mjs collects the counts. */

import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { Plugin } from "vite";

const web = fileURLToPath(new URL("..", import.meta.url));

async function instrument(source: string, file: string): Promise<string> {
    // Loaded here, since a release is built without the development packages.
    const { createInstrumenter } = await import("istanbul-lib-instrument");
    const options = {
        esModules: true,
        parserPlugins: file.endsWith(".tsx") ? ["typescript", "jsx"] : ["typescript"],
        // The default finds the global object by `new Function`, which the page's security policy forbids.
        coverageGlobalScope: "globalThis",
        coverageGlobalScopeFunc: false,
        compact: false,
    };
    return createInstrumenter(options).instrumentSync(source, relative(web, file));
}

export const countLines: Plugin = {
    name: "count-lines",
    enforce: "pre",
    transform: {
        filter: { id: { include: /\.tsx?$/, exclude: /\/node_modules\// } },
        handler: async (source, file) => ({ code: await instrument(source, file), map: null }),
    },
};
