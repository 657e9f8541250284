/** Features that are not needed for the first paint: shortcuts, notifications, dialogs and cards. */

import { lazy, useEffect } from "react";
import { useValue } from "@/lib/client.ts";
import { followBlocks } from "@/parts/moderation/blocks.ts";
import { followRestrictions } from "@/parts/moderation/restrictions.ts";
import { shownPerson } from "@/parts/person/show-person.ts";
import { followRoles } from "@/parts/roles/use-roles.ts";
import { followLevels } from "@/parts/room/sync-levels.ts";
import { Part } from "@/ui/part.tsx";
import { useNotifications } from "./notifications.ts";
import { OpenDialogs } from "./open-dialogs.tsx";
import { useShortcuts } from "./shortcuts.ts";
import { useTabTitle } from "./tab-title.ts";

const PersonCard = lazy(() => import("@/parts/person/person-card.tsx"));

export default function Later() {
    useTabTitle();
    useShortcuts();
    useNotifications();
    useEffect(followLevels, []);
    useEffect(followRoles, []);
    useEffect(followBlocks, []);
    useEffect(followRestrictions, []);
    const person = useValue(shownPerson);
    return (
        <>
            <OpenDialogs />
            {person && (
                <Part key={person.user} instead={null}>
                    <PersonCard {...person} />
                </Part>
            )}
        </>
    );
}
