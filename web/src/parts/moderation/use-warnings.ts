import { listWarnings, type Warning } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { changes, useReload } from "@/lib/on-change.ts";
import { type Loaded, useLoaded } from "@/lib/use-loaded.ts";

/** The warnings that the person has not acknowledged. Each connection says whether there are any, so most pages never ask. */
export function useWarnings(): Loaded<readonly Warning[]> {
    const warnings = useLoaded<readonly Warning[]>("", async () => {
        if (client.state.connection.get().phase !== "ready") return [];
        const preferences = client.state.preferences.get();
        return preferences && !preferences.has_warnings ? [] : (await listWarnings(client.api)).items;
    });
    useReload(changes("warnings"), warnings.reload);
    return warnings;
}
