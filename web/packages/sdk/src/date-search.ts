import type { History, Message, Seq } from "./types.ts";

type Read = (where: { after?: Seq; limit?: number }) => Promise<History>;

const PROBE = 20;
/** Places of a room at which an archive is looked for. */
const SAMPLES = 16;
const DAY_MS = 86_400_000;

const sentAt = ({ ts }: Message) => Date.parse(ts);
const writtenAt = ({ ts, imported, moved }: Message) => Date.parse(imported?.ts ?? moved?.ts ?? ts);

/**
 * The first message written at `date` or later, in milliseconds; null if there is none.
 *
 * `ts` grows with `seq`, but an archive that was imported into a room in use stands among later messages with dates of its
 * own. So when the day has nothing by `ts`, the room is sampled for archives, and each one found is searched as well.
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
            // Where an archive begins, as far as the samples tell.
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
 * The first message whose `timeOf`, which grows with `seq`, is `date` or later. A few pages are read instead of the whole
 * room: each guess supposes that people write evenly, and every second one halves what is left instead.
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
        // A little short of the guess: then the day mostly begins inside the page.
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
