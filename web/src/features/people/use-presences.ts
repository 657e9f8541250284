import type { Presence, User, UserId } from "@hubbub/sdk";
import { useLayoutEffect, useState } from "react";
import { client } from "@/lib/client.ts";

/** The presence of all `users`, as one value. The views that show them must watch them. */
export function usePresences(users: ReadonlyMap<UserId, User> | null): ReadonlyMap<UserId, Presence> {
    const [presences, setPresences] = useState<ReadonlyMap<UserId, Presence>>(new Map());
    // Before painting, or everybody would be listed as offline for a moment.
    useLayoutEffect(() => {
        const ids = [...(users?.keys() ?? [])];
        const read = () => {
            const known = ids.map((id) => client.state.presence.get(id)).filter((one) => !!one);
            setPresences(new Map(known.map((presence) => [presence.user, presence])));
        };
        read();
        const ends = ids.map((id) => client.state.presence.of(id).subscribe(read));
        return () => ends.forEach((end) => void end());
    }, [users]);
    return presences;
}
