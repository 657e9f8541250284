/** Shows a community's welcome page to somebody who has just joined it. */

import { type CommunityId, can, permissionsIn, readMember, readWelcome } from "@hubbub/sdk";
import { useEffect, useRef } from "react";
import { useLocation } from "wouter";
import { client, useCommunities, useMe } from "@/lib/client.ts";
import { deferred } from "@/lib/deferred.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { load, save } from "@/lib/storage.ts";
import { openDialog, openedDialog } from "@/parts/room/open-dialog.ts";

/** A community counts as just joined for this long, which covers a page that loads after the join. */
const NEW_MS = 60_000;

async function greet(community: CommunityId): Promise<void> {
    // Unaccepted rules remove `send`. A user who has just joined is active, so deferring costs them no time.
    if (can(permissionsIn(client.state, { community }), "send")) await deferred();
    const { text, rules, must_accept } = await readWelcome(client.api, community);
    const greeted = load<Record<CommunityId, true>>("greeted", {});
    const offersRoles = client.state.lists
        .get()
        .get(community)
        ?.roles.some((role) => role.self_assignable);
    // A user who has accepted the rules has seen the page, perhaps on another device.
    if (!must_accept && (!(text || offersRoles) || rules.length > 0 || greeted[community])) return;
    const { joined_at = "" } = await readMember(client.api, community, client.state.me.get()?.id ?? "");
    if (openedDialog.get() || !(must_accept || client.serverNow() - Date.parse(joined_at) < NEW_MS)) return;
    save("greeted", { ...greeted, [community]: true });
    openDialog({ kind: "welcome", community });
}

/** Checks once for each community that is opened. */
export function useGreeting(): void {
    const [, place, id = ""] = useLocation()[0].split("/");
    const community = useRoomMetadata(id)?.community ?? (place === "communities" ? id : null);
    const [owner, me] = [useCommunities().get(community ?? "")?.owner, useMe()?.id];
    const isOthers = owner !== undefined && owner !== me;
    const seen = useRef(new Set<CommunityId>()).current;
    useEffect(() => {
        if (!community || !isOthers || seen.has(community)) return;
        seen.add(community);
        greet(community).catch(() => seen.delete(community));
    }, [community, isOthers, seen]);
}
