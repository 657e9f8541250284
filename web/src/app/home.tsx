/** For URLs without a room: redirects to the last open room, or shows a newcomer's first steps. */

import type { CommunityId } from "@hubbub/sdk";
import { lazy } from "react";
import { Redirect } from "wouter";
import { DIRECT, useChosen } from "@/features/rooms/chosen-community.ts";
import { isListed } from "@/features/rooms/direct-order.ts";
import { groupRooms } from "@/features/rooms/room-groups.ts";
import { useCommunities, useMe } from "@/lib/client.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { useIsPhone } from "@/lib/media.ts";
import { recentRooms } from "@/lib/recent-rooms.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { Button } from "@/ui/button.tsx";
import { Empty, Loading } from "@/ui/states.tsx";

const Welcome = lazy(() => import("@/features/rooms/welcome.tsx"));
const JoinOffer = lazy(() => import("@/features/rooms/join-offer.tsx"));

/** `community` comes from the URL; it is `null` for direct messages. */
export default function Home({ community }: { community?: CommunityId | null }) {
    const isLoaded = useMe() !== null;
    const communities = useCommunities();
    const rooms = useListedRooms();
    const chosen = useChosen();
    const isPhone = useIsPhone();
    if (!isLoaded) return <Loading />;

    // The plain page's format for room links.
    const linked = rooms.get(location.hash.slice(1));
    if (linked) return <Redirect to={routes.room(linked.id)} replace />;

    const isAnywhere = communities.size > 0 || rooms.size > 0;
    if (community === undefined && !isAnywhere) return <Welcome />;
    if (community === undefined && isPhone) {
        return <Redirect to={chosen === DIRECT ? routes.direct : routes.community(chosen)} replace />;
    }
    if (community && !communities.has(community)) return <JoinOffer id={community} otherwise={text("shell.gone")} />;
    // On a phone the list itself is the view.
    if (isPhone) return null;

    const place = community === undefined ? (chosen === DIRECT ? null : chosen) : community;
    const isHere = (id: string) => {
        const room = rooms.get(id);
        return room?.community === place && !room.archived && !room.request && isListed(room);
    };
    const first = groupRooms(rooms.values(), place ?? DIRECT)[0]?.rooms[0]?.id;
    const own = place ? first : [...rooms.keys()].find(isHere);
    const room = recentRooms().find(isHere) ?? own;
    if (room) return <Redirect to={routes.room(room)} replace />;
    return place ? (
        <Empty title={text("rooms.empty")} />
    ) : (
        <Empty title={text("rooms.noDirect")}>
            <Button kind="primary" onClick={() => openDialog({ kind: "new-direct" })}>
                {text("rooms.newDirect")}
            </Button>
        </Empty>
    );
}
