/** What a moderator can do to a member, and the menu items that offer it. */

import { type CommunityId, can, type Message, permissionsIn, type UserId } from "@hubbub/sdk";
import { Gavel, Hourglass, TriangleAlert, UserRoundMinus } from "lucide-react";
import type { ReactNode } from "react";
import { client } from "@/lib/client.ts";
import { DAY, HOUR, MINUTE } from "@/lib/duration.ts";
import type { May } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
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

/** The sanctions that the person has the permissions for. Rank is not considered, since it takes a request to know it. */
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

/** For the menu of a message: warn, time out or ban its author. Empty in a conversation. */
export function authorSanctions(message: Message, community: CommunityId | null | undefined): SanctionItem[] {
    if (!community) return [];
    const messages = message.deleted ? [] : [{ room: message.room, seq: message.seq, text: message.text }];
    return sanctionItems({ community, user: message.by, messages }).filter(({ action }) => action !== "kick");
}
