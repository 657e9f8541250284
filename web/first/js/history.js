/** Reads a bounded range of a room's messages. No DOM. */

export const PAGE_SIZE = 50;
export const PAGES_MAX = 6;

/**
 * Reads forward from the seq `from`, or the newest page if `from` is `null`. `readPage(query)` fetches one page.
 * Each message comes back ready to show, with its author's name and with mentions of users spelled out.
 */
export async function readRange(readPage, from) {
    const pages = [await readPage(from === null ? {} : { after: from - 1 })];
    while (pages.at(-1).more_after && pages.length < PAGES_MAX) {
        pages.push(await readPage({ after: pages.at(-1).messages.at(-1).seq }));
    }
    return {
        messages: pages.flatMap((page) => page.messages.map((message) => present(message, page.users))),
        hasOlder: pages[0].more_before,
        hasNewer: pages.at(-1).more_after,
        // The earliest head, so that a change between two pages triggers another read.
        head: pages[0].head,
    };
}

function present({ seq, by, ts, imported, text, deleted, edited_at }, users) {
    const nameOf = (id) => {
        const user = users.find((candidate) => candidate.id === id);
        return user?.display || user?.name;
    };
    const mention = (source, id) => (nameOf(id) ? `@${nameOf(id)}` : source);
    return {
        seq,
        author: nameOf(by) ?? "Someone",
        time: imported?.ts ?? ts,
        text: deleted ? "This message was deleted." : text.replace(/<@(\w{13})>/g, mention),
        isDeleted: deleted,
        isEdited: Boolean(edited_at) && !deleted,
    };
}
