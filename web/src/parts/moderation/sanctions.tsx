/** What a moderator can do to a member, and the menu items that offer it. */

import { type CommunityId, can, type Message, permissionsIn, readMembers, type UserId } from "@hubbub/sdk";
import { Gavel, Hourglass, TriangleAlert, UserRoundMinus } from "lucide-react";
import type { ReactNode } from "react";
import { client } from "@/lib/client.ts";
import { DAY, HOUR, MINUTE } from "@/lib/duration.ts";
import type { May } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { type Hierarchy, type Holder, isGranted, outranks } from "@/parts/roles/hierarchy.ts";
import { useHierarchy } from "@/parts/roles/use-roles.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";

/** From the mildest to the strictest. All but the first are also the names of the permissions that they need. */
const SANCTIONS = ["warn", "timeout", "kick", "ban"] as const;
export type SanctionAction = (typeof SANCTIONS)[number];

export const TIMEOUTS = [MINUTE, 10 * MINUTE, HOUR, DAY, 7 * DAY, 28 * DAY];

export const SANCTION_ICONS = {
    warn: <TriangleAlert size={16} />,
    timeout: <Hourglass size={16} />,
    kick: <UserRoundMinus size={16} />,
    ban: <Gavel size={16} />,
};

/** Whether the person may warn members, and read and write notes about them. */
export const isModerator = (may: May): boolean => may("timeout") || may("kick") || may("ban");

export type QuotedMessage = Pick<Message, "room" | "seq" | "text">;

/** Whom a sanction is for, and what gave rise to it. */
export interface SanctionTarget {
    community: CommunityId;
    user: UserId;
    messages?: readonly QuotedMessage[];
    reports?: readonly string[];
}

export interface SanctionItem {
    action: SanctionAction;
    label: string;
    icon: ReactNode;
    danger: boolean;
    run: () => void;
}

/** The sanctions that the person has the permissions for, whatever the ranks. */
export function sanctionItems(target: SanctionTarget): SanctionItem[] {
    const { community, user } = target;
    const { state } = client;
    if (user === state.me.get()?.id || user === state.communities.get().get(community)?.owner) return [];
    const may: May = (permission) => can(permissionsIn(state, { community }), permission);
    return SANCTIONS.filter((action) => (action === "warn" ? isModerator(may) : may(action))).map((action) => ({
        action,
        label: `${text(`moderation.${action}`)}…`,
        icon: SANCTION_ICONS[action],
        danger: action === "kick" || action === "ban",
        run: () => openDialog({ kind: "sanction", ...target, action }),
    }));
}

/** Those of `items` that rank lets `actor` impose on `member`. */
export function withinRank(items: SanctionItem[], hierarchy: Hierarchy, actor: Holder, member: Holder): SanctionItem[] {
    // A warning goes by the mildest permission that the actor has.
    const mildest = items.map(({ action }) => action).find((action) => action !== "warn");
    return items.filter(
        ({ action }) =>
            outranks(hierarchy, actor, member, action === "warn" ? mildest : action) &&
            !(action === "timeout" && isGranted(hierarchy, member, "administrator")),
    );
}

/** The sanctions that will work on somebody whose membership is not known yet. Only moderators make a request. */
export function useSanctions(target: SanctionTarget): SanctionItem[] {
    const { community, user } = target;
    const [items, hierarchy, me] = [sanctionItems(target), useHierarchy(community), client.state.me.get()?.id ?? ""];
    const { value: members, refusal } = useLoaded(`${community} ${user} ${items.length}`, async () =>
        items.length ? readMembers(client.api, community, [me, user]) : [],
    );
    // If the ranks cannot be read, the server still checks them.
    if (!members) return refusal ? items : [];
    const [actor, member] = [me, user].map((id) => members.find((one) => one.user.id === id));
    // Somebody who has left can only be banned.
    if (!member) return items.filter(({ action }) => action === "ban");
    return withinRank(items, hierarchy, actor ?? { user: { id: me }, roles: [] }, member);
}

/** For the menu of a message: warn, time out or ban its author. Empty in a conversation. */
export function useAuthorSanctions(message: Message, community: CommunityId | null | undefined): SanctionItem[] {
    const messages = message.deleted ? [] : [{ room: message.room, seq: message.seq, text: message.text }];
    return useSanctions({ community: community ?? "", user: message.by, messages }).filter(
        ({ action }) => action !== "kick",
    );
}
