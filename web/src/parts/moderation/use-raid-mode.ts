import { type CommunityId, type RaidMode, readRaidMode } from "@hubbub/sdk";
import { useEffect } from "react";
import { client } from "@/lib/client.ts";
import { defer, deferred, hurry } from "@/lib/deferred.ts";
import { useReload } from "@/lib/on-change.ts";
import { type Loaded, useLoaded } from "@/lib/use-loaded.ts";

const OFF: RaidMode = { until: null, joined_after: null };

/** A community's raid mode, kept current for a moderator. `isDeferred` is for a view that the person has not asked for. */
export function useRaidMode(id: CommunityId, { isDeferred = false } = {}): Loaded<RaidMode> {
    const raid = useLoaded(id, async () => {
        if (isDeferred) await deferred();
        return readRaidMode(client.api, id);
    });
    const { value, reload, change } = raid;
    useReload(
        // A change is shown at once, even on a page that nobody touches.
        (push) => push.ev === "community" && push.community === id && push.raid_mode_changed && hurry(),
        () => defer(reload),
    );
    const until = value?.until;
    useEffect(() => {
        if (!until) return;
        // Raid mode expires without a push.
        const timer = setTimeout(() => change(() => OFF), Date.parse(until) - client.serverNow());
        return () => clearTimeout(timer);
    }, [until, change]);
    return raid;
}
