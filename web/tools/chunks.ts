/**
 * Groups the modules outside the first script into files.
 *
 * By default the bundler makes a file of each module that two views share, and a room would request forty of them.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** Each file's name and its root modules. A shared module goes into the first file that imports it. */
const CHUNKS = {
    /** Also holds the shared form controls and the English texts (`src/lib/text/en.ts`), which all later views import. */
    "sign-in": ["features/sign-in/sign-in.tsx"],
    /** The parts of a room that load right after its messages (`src/lib/soon.ts`). */
    soon: [
        "app/after-first-paint.ts",
        "app/banners.tsx",
        "app/deferred-features.tsx",
        "app/side-pane.tsx",
        "features/inbox/inbox-links.tsx",
        "features/messages/last-reply.tsx",
        "features/messages/list-overlays.tsx",
        "features/messages/moved-from.tsx",
        "features/messages/select-box.tsx",
        "features/people/my-card.tsx",
        "features/rooms/menus.ts",
        "parts/composer/composer-tools.tsx",
        "parts/emoji/custom-emoji.tsx",
        "parts/markdown/code-tools.tsx",
        "parts/moderation/read-only-reason.tsx",
        "parts/roles/role-name.tsx",
        "ui/tooltips.tsx",
        "../packages/sdk/src/draft-merge.ts",
        "../packages/sdk/src/draft-store.ts",
        "../packages/sdk/src/draft-sync.ts",
        "../packages/sdk/src/text-commands.ts",
        "../packages/sdk/src/notices.ts",
        "../packages/sdk/src/notification-levels.ts",
    ],
};

const web = fileURLToPath(new URL("..", import.meta.url));
const ICONS = `${web}node_modules/lucide-react/dist/esm/`;
/** The SDK's index imports all of its modules, so an import says nothing about their use. Only `api` is grouped by it. */
const isShared = (id: string) => /\/sdk\/src\/(?!api\/)/.test(id);

interface Graph {
    getModuleInfo(id: string): { importedIds: readonly string[]; code: string | null } | null;
}

let found: [name: string, modules: Set<string>][] | null = null;

/** For `codeSplitting.groups`: the file that a module belongs to, if it is one of these. */
export function chunkOf(id: string, graph: Graph): string | null {
    found ??= Object.entries(CHUNKS).map(([name, roots]) => [name, withImports(roots, graph)]);
    return found.find(([, modules]) => modules.has(id))?.[0] ?? null;
}

function withImports(roots: readonly string[], graph: Graph): Set<string> {
    const named = roots.map((file) => join(web, "src", file));
    const modules = new Set(named);
    // The loop also visits the modules that it adds.
    for (const id of modules) {
        const module = graph.getModuleInfo(id);
        for (const next of module?.importedIds ?? []) if (!next.startsWith(ICONS)) modules.add(next);
        for (const icon of iconsOf(module?.code ?? "")) modules.add(icon);
    }
    return new Set([...modules].filter((id) => named.includes(id) || !isShared(id)));
}

let iconFiles: Map<string, string> | null = null;

/** The files of the icons that a module imports by name, including names that are aliases. */
function iconsOf(code: string): string[] {
    iconFiles ??= readIconFiles();
    const lists = [...code.matchAll(/import \{([^}]*)\} from "lucide-react"/g)].map(([, list = ""]) => list.split(","));
    const files = lists.flat().map((name) => iconFiles?.get(name.trim().replace(/ .*/, "").toLowerCase()));
    return files.filter((file) => file !== undefined);
}

function readIconFiles(): Map<string, string> {
    const list = readFileSync(`${ICONS}dynamicIconImports.mjs`, "utf8");
    return new Map(
        [...list.matchAll(/"([\w-]+)": .*'\.\/(.*)'/g)].map(([, name = "", file]) => [
            name.replaceAll("-", ""),
            ICONS + file,
        ]),
    );
}
