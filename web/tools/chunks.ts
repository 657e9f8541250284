/**
 * Which modules come together in one file, besides those that the page begins with.
 *
 * Left to itself, the bundler makes a file of each module that two views share. A room would ask for forty of them while
 * its messages wait.
 */

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** The files' names, and the modules that are loaded for what is in them. */
const CHUNKS = {
    "sign-in": ["features/sign-in/sign-in.tsx"],
    /** What a room shows a moment after its messages (`src/lib/soon.ts`). */
    soon: [
        "app/afterwards.ts",
        "app/banners.tsx",
        "app/later.tsx",
        "app/side-pane.tsx",
        "features/messages/later.ts",
        "features/people/my-card.tsx",
        "features/rooms/menus.ts",
        "parts/composer/open-composer.tsx",
        "parts/markdown/code-tools.tsx",
        "ui/tooltips.tsx",
    ],
};

const web = fileURLToPath(new URL("..", import.meta.url));
const ICONS = `${web}node_modules/lucide-react/dist/esm/`;
/** The SDK names everything it has in one module. What only some views use of it is in `api`. */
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
    const modules = new Set(roots.map((file) => `${web}src/${file}`));
    // The set grows while it is gone through.
    for (const id of modules) {
        const module = graph.getModuleInfo(id);
        for (const next of module?.importedIds ?? []) if (!next.startsWith(ICONS)) modules.add(next);
        for (const icon of iconsOf(module?.code ?? "")) modules.add(icon);
    }
    return new Set([...modules].filter((id) => !isShared(id)));
}

let iconFiles: Map<string, string> | null = null;

/** The files of the icons that a module imports by name, some of which are names of before. */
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
