import { type CommunityId, listReports, type ModerationReport } from "@hubbub/sdk";
import { useEffect } from "react";
import { client } from "@/lib/client.ts";
import { deferred, hurry } from "@/lib/deferred.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { type Paged, usePaged } from "@/lib/use-paged.ts";

/** A flood of reports causes one read in this time. */
const BATCH_DELAY_MS = 500;

/**
 * The open reports of a community, read again when one arrives. Empty for people who may not see them.
 * `isDeferred` is for a view that only counts them.
 */
export function useReports(id: CommunityId, { isDeferred = false } = {}): Paged<ModerationReport> {
    const isModerator = usePermissions({ community: id })("manageMessages");
    const reports = usePaged<ModerationReport>(`${id} ${isModerator}`, async (cursor) => {
        if (!isModerator) return { items: [], next: null };
        if (isDeferred) await deferred();
        return listReports(client.api, id, cursor);
    });
    const { reload } = reports;
    useEffect(() => {
        let timer: ReturnType<typeof setTimeout> | undefined;
        const stop = client.on("push", (push) => {
            if (push.ev !== "community" || push.community !== id || !push.reports) return;
            timer ??= setTimeout(() => {
                timer = undefined;
                void hurry();
                void reload();
            }, BATCH_DELAY_MS);
        });
        return () => {
            stop();
            clearTimeout(timer);
        };
    }, [id, reload]);
    return reports;
}
