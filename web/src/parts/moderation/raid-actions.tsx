import { type CommunityId, endRaidMode, type RaidMode } from "@hubbub/sdk";
import { useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";

interface RaidActionsProps {
    community: CommunityId;
    raid: RaidMode;
    onEnded: () => Promise<void>;
}

/** The buttons that are offered while raid mode is on. */
export function RaidActions({ community, raid, onEnded }: RaidActionsProps) {
    const may = usePermissions({ community });
    // The banner appears unannounced where the header was, so a stray tap must not end raid mode.
    const [isAsking, ask] = useState(false);
    const [isBusy, setBusy] = useState(false);
    const newcomers = new URLSearchParams({ joined: raid.joined_after ?? "", status: "registered" });
    const end = () => {
        setBusy(true);
        attempt(
            endRaidMode(client.api, community)
                .then(onEnded)
                .finally(() => setBusy(false)),
        );
    };
    return (
        <>
            {isAsking ? (
                <Button kind="danger" busy={isBusy} onClick={end}>
                    {text("raid.endNow")}
                </Button>
            ) : (
                <Button onClick={() => navigate(`${routes.communitySettings(community, "members")}?${newcomers}`)}>
                    {text("raid.review")}
                </Button>
            )}
            {may("ban") && <Button onClick={() => ask(!isAsking)}>{text(isAsking ? "raid.keep" : "raid.end")}</Button>}
        </>
    );
}
