/**
 * Fails the build if the first script contains the full catalogue of texts.
 *
 * Code in the first script can therefore only use `core.ts`, whose types reject every key that is loaded later.
 */

import type { Plugin } from "vite";

const ALL_TEXTS = "/src/lib/text/text.ts";

export const coreTextsOnly: Plugin = {
    name: "core-texts-only",
    generateBundle(_, bundle) {
        for (const chunk of Object.values(bundle)) {
            if (chunk.type !== "chunk" || !chunk.isEntry) continue;
            const texts = chunk.moduleIds.find((id) => id.endsWith(ALL_TEXTS));
            if (!texts) continue;
            const importers = this.getModuleInfo(texts)?.importers.filter((id) => chunk.moduleIds.includes(id)) ?? [];
            const remedy = "These modules are in the first script and must import lib/text/core.ts instead of text.ts:";
            this.error([remedy, ...importers].join("\n  "));
        }
    },
};
