/** Features that are not needed for the first paint: shortcuts, notifications, dialogs and cards. */

import { lazy, useEffect } from "react";
import { useLocation } from "wouter";
import { RoomContextMenu } from "@/features/rooms/room-context-menu.tsx";
import { useGreeting } from "@/features/rooms/use-greeting.ts";
import { useValue } from "@/lib/client.ts";
import { followDrafts } from "@/parts/composer/draft-sync.ts";
import { shownPictures } from "@/parts/files/shown-picture.ts";
import { followBlocks } from "@/parts/moderation/blocks.ts";
import { followRestrictions } from "@/parts/moderation/restrictions.ts";
import { shownPerson } from "@/parts/person/show-person.ts";
import { useAuthorColours } from "@/parts/roles/colours.ts";
import { followNotificationSettings } from "@/parts/room/quiet-hours.ts";
import { followLevels } from "@/parts/room/sync-levels.ts";
import { followMarks, unmarkUnread } from "@/parts/room/sync-marks.ts";
import { Boundary } from "@/ui/boundary.tsx";
import { followClaimRequests } from "./claim-requests.ts";
import { useNotifications } from "./notifications.ts";
import { followOldLinks } from "./old-links.ts";
import { OpenDialogs } from "./open-dialogs.tsx";
import { useShortcuts } from "./shortcuts.ts";
import { useTabTitle } from "./tab-title.ts";

const PersonCard = lazy(() => import("@/parts/person/person-card.tsx"));

const Gallery = lazy(() => import("@/parts/files/gallery.tsx"));

export default function DeferredFeatures() {
    useTabTitle();
    useShortcuts();
    useNotifications();
    useEffect(followLevels, []);
    useEffect(followMarks, []);
    useEffect(followNotificationSettings, []);
    useEffect(followDrafts, []);
    useGreeting();
    useUnmarking();
    useAuthorColours(useLocation()[0].split("/")[2] ?? "");
    useEffect(followBlocks, []);
    useEffect(followOldLinks, []);
    useEffect(followClaimRequests, []);
    useEffect(followRestrictions, []);
    const person = useValue(shownPerson);
    const pictures = useValue(shownPictures);
    return (
        <>
            <OpenDialogs />
            <RoomContextMenu />
            {pictures && (
                <Boundary instead={null} onFail={() => shownPictures.set(null)}>
                    <Gallery {...pictures} />
                </Boundary>
            )}
            {person && (
                <Boundary key={person.user} instead={null}>
                    <PersonCard {...person} />
                </Boundary>
            )}
        </>
    );
}

/** Opening a room or a thread removes its mark as unread. */
function useUnmarking(): void {
    const [, , room = "", pane, thread = ""] = useLocation()[0].split("/");
    const opened = pane === "thread" ? thread : "";
    useEffect(() => unmarkUnread(room), [room]);
    useEffect(() => unmarkUnread(opened), [opened]);
}
