import type { UserId } from "@hubbub/sdk";
import { useEffect, useSyncExternalStore } from "react";
import { client, nameAt } from "@/lib/client.ts";

const SEPARATOR = "\u0000";

/** Display names of some people, as far as they are known. */
export function useNames(ids: readonly UserId[]): readonly string[] {
    const key = ids.join(" ");
    useEffect(() => {
        for (const id of key.split(" ").filter(Boolean)) client.people.need(id);
    }, [key]);
    const cells = ids.map((id) => client.state.users.of(id));
    const names = useSyncExternalStore(
        (changed) => {
            const ends = cells.map((cell) => cell.subscribe(changed));
            return () => {
                for (const end of ends) end();
            };
        },
        () => cells.map((cell) => nameAt(cell.get()) ?? "").join(SEPARATOR),
    );
    return names.split(SEPARATOR).filter(Boolean);
}
