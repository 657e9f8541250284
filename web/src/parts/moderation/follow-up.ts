/** What remains to be done after a verdict. Both steps are safe to repeat. */

import { asRefusal, type CommunityId, can, deleteMessages, permissionsIn, resolveReport } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import type { QuotedMessage } from "./sanctions.tsx";

/** Another moderator, or the ban's own purge, may have been faster. */
function ignoreMissing(error: unknown): void {
    if (asRefusal(error).code !== "not_found") throw error;
}

/** Most threads are not listed, so the community's permissions stand in for theirs. */
export const deletable = (community: CommunityId, messages: readonly QuotedMessage[]): QuotedMessage[] =>
    messages.filter(({ room }) =>
        can(permissionsIn(client.state, { room }) ?? permissionsIn(client.state, { community }), "manageMessages"),
    );

/** Makes one request for each room. */
export async function deleteQuoted(messages: readonly QuotedMessage[], reason?: string): Promise<void> {
    for (const room of new Set(messages.map((message) => message.room))) {
        const seqs = messages.filter((message) => message.room === room).map(({ seq }) => seq);
        await deleteMessages(client.api, room, seqs, reason).catch(ignoreMissing);
    }
}

export async function closeReports(
    community: CommunityId,
    [first, ...also]: readonly string[],
    outcome: "upheld" | "dismissed",
    reason?: string,
): Promise<void> {
    const verdict = { outcome, reason, also: also.length ? also : undefined };
    if (first) await resolveReport(client.api, community, first, verdict).catch(ignoreMissing);
}
