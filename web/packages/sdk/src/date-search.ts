import type { History, Message, Seq } from "./types.ts";

type Read = (where: { after?: Seq; limit?: number }) => Promise<History>;

const PROBE = 20;
/** How many positions in a room are sampled for imported archives. */
const SAMPLES = 16;
const DAY_MS = 86_400_000;

const sentAt = ({ ts }: Message) => Date.parse(ts);
const writtenAt = ({ ts, imported, moved }: Message) => Date.parse(imported?.ts ?? moved?.ts ?? ts);

/**
 * The first message written at or after `date` (in milliseconds), or null.
 *
 * `ts` grows with `seq`, but an archive imported into an active room has its own dates and lies between newer messages.
 * So if `ts` finds nothing on that day, the room is sampled for archives, and each one is searched too.
 */
export async function seqOfDate(date: number, read: Read): Promise<Seq | null> {
    const [first, newest] = await Promise.all([read({ after: 0, limit: PROBE }), read({ limit: 1 })]);
    const last = newest.messages[0];
    if (!last || sentAt(last) < date) return null;
    const found = [await firstSince(date, read, first.messages, last, sentAt)];
    const isOfDay = found[0] && writtenAt(found[0]) >= date && writtenAt(found[0]) < date + DAY_MS;
    if (!isOfDay) {
        const step = Math.max(PROBE, Math.ceil(last.seq / SAMPLES));
        const pages = Array.from({ length: Math.floor(last.seq / step) }, (_, at) =>
            read({ after: (at + 1) * step, limit: PROBE }),
        );
        const seen = [first, ...(await Promise.all(pages)), newest].flatMap(({ messages }) => messages);
        for (const [at, message] of seen.entries()) {
            const before = seen[at - 1];
            const isArchived = (one?: Message): one is Message => !!one && writtenAt(one) < sentAt(one);
            // Consider only the first sample of each archive.
            if (!isArchived(message) || (isArchived(before) && writtenAt(before) <= writtenAt(message))) continue;
            const after = seen.slice(at).find((one, place, rest) => {
                return !isArchived(one) || writtenAt(one) < writtenAt(rest[place - 1] ?? one);
            });
            const early = Math.min(date, writtenAt(message)) - 1;
            const timeOf = (one: Message) => {
                if (one.seq <= (before?.seq ?? 0)) return early;
                if (isArchived(one) && one.seq < (after?.seq ?? last.seq + 1)) return writtenAt(one);
                return one.seq < message.seq ? early : date;
            };
            found.push(await firstSince(date, read, first.messages, last, timeOf));
        }
    }
    const late = found.filter((message) => !!message).filter((message) => writtenAt(message) >= date);
    return (late.sort((one, other) => writtenAt(one) - writtenAt(other))[0] ?? found[0])?.seq ?? null;
}

/**
 * The first message whose `timeOf`, which grows with `seq`, is `date` or later. Alternates interpolation and bisection,
 * so it reads only a few pages.
 */
async function firstSince(
    date: number,
    read: Read,
    first: readonly Message[],
    last: Message,
    timeOf: (message: Message) => number,
): Promise<Message | null> {
    if (timeOf(last) < date) return null;
    /** A page that begins too early. */
    let low = first;
    /** The earliest message known to be late enough. There is none between `end` and it. */
    let answer = last;
    let end = last.seq;
    for (let guesses = 0; ; guesses++) {
        const found = low.find((message) => timeOf(message) >= date);
        if (found) return found;
        const before = low.at(-1);
        if (!before || before.seq + 1 >= end) return answer;
        const since = timeOf(before);
        const share = guesses % 2 ? 0.5 : (date - since) / Math.max(1, timeOf(answer) - since);
        // Aim slightly low, so that the day usually starts inside the page.
        const guess = before.seq + Math.floor((end - before.seq) * share) - PROBE / 2;
        const after = Math.max(before.seq, Math.min(guess, end - 2));
        const { messages } = await read({ after, limit: PROBE });
        const top = messages[0];
        if (top && top.seq < end && timeOf(top) < date) {
            low = messages;
        } else {
            if (top && top.seq < end) answer = top;
            end = after + 1;
        }
    }
}
