/** Strips above the rooms and their list: a warning for the person, and raid mode for moderators. */

import { acknowledgeWarning, type CommunityId } from "@hubbub/sdk";
import { Siren, TriangleAlert } from "lucide-react";
import { client, useCommunities } from "@/lib/client.ts";
import { isSameDay, shortMomentOf, timeOf } from "@/lib/format.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import css from "./banners.module.css";
import { RaidActions } from "./raid-actions.tsx";
import { isModerator } from "./sanctions.tsx";
import { useRaidMode } from "./use-raid-mode.ts";
import { useWarnings } from "./use-warnings.ts";

/** `community` is the one whose rooms are listed. */
export function ModerationBanners({ community }: { community: CommunityId }) {
    const may = usePermissions({ community });
    return (
        <>
            <WarningBanner />
            {isModerator(may) && <RaidBanner key={community} community={community} />}
        </>
    );
}

/** Not a dialog: one that opened while the person was typing would be dismissed unread by their next key. */
function WarningBanner() {
    const { value = [], change } = useWarnings();
    const communities = useCommunities();
    const warning = value.find(({ community }) => communities.has(community));
    if (!warning) return null;
    const title = text("warnings.from", { community: communities.get(warning.community)?.name ?? "" });
    const acknowledge = async () => {
        await acknowledgeWarning(client.api, warning.id);
        change((known) => known.filter(({ id }) => id !== warning.id));
    };
    return (
        <section className={css.banner} aria-label={title}>
            <TriangleAlert size={18} />
            <div className={css.words}>
                <b>{title}</b>
                <div dir="auto">{warning.text}</div>
            </div>
            <div className={css.actions}>
                <Button onClick={() => attempt(acknowledge())}>{text("warnings.acknowledge")}</Button>
            </div>
        </section>
    );
}

function RaidBanner({ community }: { community: CommunityId }) {
    const { value: raid, reload } = useRaidMode(community, { isDeferred: true });
    const name = useCommunities().get(community)?.name ?? "";
    if (!raid?.until) return null;
    const until = isSameDay(raid.until, new Date().toISOString()) ? timeOf(raid.until) : shortMomentOf(raid.until);
    return (
        <section className={`${css.banner} ${css.raid}`} aria-label={text("community.raid")}>
            <Siren size={18} />
            <div className={css.words}>
                <b>{text("raid.banner", { community: name, until })}</b>
                <span className={css.hint}>{text("raid.bannerHint")}</span>
            </div>
            <div className={css.actions}>
                <RaidActions community={community} raid={raid} onEnded={reload} />
            </div>
        </section>
    );
}
