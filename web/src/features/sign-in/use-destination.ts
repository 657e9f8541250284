import type { Community } from "@hubbub/sdk";
import { useEffect, useState } from "react";

/** The name of the public community that `url` belongs to, if visitors may see it. */
export function useDestination(url: string): string | null {
    const id = /^\/(?:communities|rooms)\/(\w+)/.exec(url)?.[1];
    const [found, setFound] = useState<{ id: string; name: string } | null>(null);
    useEffect(() => {
        if (!id) return;
        // Not through the client, which would take a refusal for the end of a session.
        fetch(`/v1/directory/${id}`)
            .then((answer) => answer.json() as Promise<Partial<Community>>)
            .then(({ name }) => name && setFound({ id, name }))
            .catch(() => {
                // The page works without the name.
            });
    }, [id]);
    return found && found.id === id ? found.name : null;
}
