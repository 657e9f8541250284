/** Groups the queue, so that a moderator decides once about each person. Groups keep the order of their oldest reports. */

import type { ModerationReport } from "@hubbub/sdk";
import type { QuotedMessage } from "@/parts/moderation/sanctions.tsx";

/** One request closes this many reports. Further ones appear once these are closed. */
const GROUP_MAX = 100;

export type ReportGroup = [ModerationReport, ...ModerationReport[]];

function groupBy(reports: readonly ModerationReport[], keyOf: (report: ModerationReport) => string): ReportGroup[] {
    const groups = new Map<string, ReportGroup>();
    for (const report of reports) {
        const group = groups.get(keyOf(report));
        if (!group) groups.set(keyOf(report), [report]);
        else if (group.length < GROUP_MAX) group.push(report);
    }
    return [...groups.values()];
}

export const byPerson = (reports: readonly ModerationReport[]) => groupBy(reports, ({ user }) => user);

/** Blocked messages have no seq, and automod quotes a message as it was before any edit, so the text counts too. */
export const bySubject = (reports: readonly ModerationReport[]) =>
    groupBy(reports, ({ room, seq, text }) => `${room} ${seq} ${text}`);

/** The reported messages that still exist, each once. */
export const messagesOf = (reports: readonly ModerationReport[]): QuotedMessage[] =>
    groupBy(reports, ({ room, seq }) => `${room} ${seq}`).flatMap(([{ room, seq, text }]) =>
        room && seq && text !== null ? { room, seq, text } : [],
    );
