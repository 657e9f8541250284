/** Turns a room's notices into display lines, merging repeats of the same action. Pure. */

import type { Message, MovedMessage, Notice, Seq, Timestamp, UserId } from "@hubbub/sdk";
import { isSameDay } from "@/lib/format.ts";
import { timeOfEntry } from "./entries.ts";

type What =
    | "opened"
    | "joined"
    | "left"
    | "added"
    | "removed"
    | "pinned"
    | "moved"
    | "renamed"
    | "topic"
    | "noTopic"
    | "archived"
    | "unarchived"
    | "slow"
    | "notSlow"
    | "private"
    | "public"
    | "published"
    | "unpublished";

export interface NoticeLine {
    readonly seq: Seq;
    readonly ts: Timestamp;
    readonly what: What;
    /** The users who acted. */
    readonly who: readonly UserId[];
    /** The users affected. */
    readonly whom: readonly UserId[];
    /** The messages that were pinned or moved. */
    readonly targets: readonly Seq[];
    /** The new name or topic. */
    readonly value: string;
    readonly seconds: number;
    /** Where the first of the moved messages is now. */
    readonly to?: MovedMessage | undefined;
}

/** A message among the notices is one that was moved away. */
export function linesOf(notices: readonly (Notice | Message)[]): NoticeLine[] {
    const lines: NoticeLine[] = [];
    for (const line of notices.flatMap(linesOfOne)) {
        const before = lines.at(-1);
        const joined = before && merged(before, line);
        if (joined) lines[lines.length - 1] = joined;
        else lines.push(line);
    }
    return lines;
}

const union = <T>(one: readonly T[], other: readonly T[]): T[] => [...new Set([...one, ...other])];

function merged(before: NoticeLine, line: NoticeLine): NoticeLine | null {
    if (line.to && line.to.room === before.to?.room) return { ...before, targets: [...before.targets, line.seq] };
    if (before.what !== line.what || !isSameDay(before.ts, line.ts)) return null;
    if (line.what === "joined" || line.what === "left") return { ...before, who: union(before.who, line.who) };
    const isSameAct = ["added", "removed", "pinned"].includes(line.what) && before.who[0] === line.who[0];
    if (!isSameAct) return null;
    return { ...before, whom: union(before.whom, line.whom), targets: union(before.targets, line.targets) };
}

function linesOfOne(notice: Notice | Message): NoticeLine[] {
    const { seq, ts, by } = notice;
    const line = (what: What, more: Partial<NoticeLine> = {}): NoticeLine => ({
        seq,
        ts,
        what,
        who: [by],
        whom: [],
        targets: [],
        value: "",
        seconds: 0,
        ...more,
    });
    if (!("type" in notice)) return [line("moved", { ts: timeOfEntry(notice), targets: [seq], to: notice.moved_to })];
    switch (notice.type) {
        case "member.joined": {
            const { user } = notice.data;
            if (user !== by) return [line("added", { whom: [user] })];
            return [line(seq === 1 ? "opened" : "joined")];
        }
        case "member.left":
            return [line("left", { who: [notice.data.user] })];
        case "member.removed":
            return [line("removed", { whom: [notice.data.user] })];
        case "message.pinned":
            return [line("pinned", { targets: [notice.data.target] })];
        case "room.updated": {
            const { name, topic, archived, slow_mode_s: seconds, private: isPrivate, published } = notice.data;
            return [
                name !== undefined && line("renamed", { value: name }),
                topic !== undefined && line(topic ? "topic" : "noTopic", { value: topic }),
                archived !== undefined && line(archived ? "archived" : "unarchived"),
                seconds !== undefined && line(seconds ? "slow" : "notSlow", { seconds }),
                isPrivate !== undefined && line(isPrivate ? "private" : "public"),
                published !== undefined && line(published ? "published" : "unpublished"),
            ].filter((one) => one !== false);
        }
    }
}
