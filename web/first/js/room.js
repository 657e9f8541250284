/** The messages of the open room. Events are not applied one by one: any change re-reads the range on screen. */

import { call } from "./api.js";
import { clone } from "./dom.js";
import { PAGE_SIZE, readRange } from "./history.js";

const AT_END_PX = 24;
const TIME = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });

export class RoomLog {
    #view = clone("message-log");
    /** The rows on screen, keyed by their content. */
    #rows = new Map();
    /** The seq of the first message to show; `null` for the newest page. */
    #from = null;
    /** The room's head at the last read; `null` forces the next one. */
    #head = null;
    #lastRead = 0;
    root = this.#view.root;

    constructor(room, onError) {
        this.room = room;
        this.#view.name.textContent = room.name;
        this.#view.older.onclick = () => this.#showOlder().catch(onError);
        this.#view.newest.onclick = () => this.showEnd();
    }

    /** Every new message, edit and deletion moves the room's head, so one small request detects them all. */
    async update() {
        if (this.#head !== null && this.#head === (await this.#readPage({ limit: 1 })).head) return;
        this.root.ariaLive = this.#head === null ? "off" : "polite";
        await this.#read();
    }

    showEnd() {
        if (!this.#view.newest.hidden) this.#from = null;
        this.#view.newest.hidden = true;
        this.root.scrollTop = 0;
        // If this read fails, the next poll repeats it and reports the error.
        this.#read().catch(() => {});
    }

    async #showOlder() {
        if (this.#from === null) return;
        const { messages } = await this.#readPage({ before: this.#from });
        this.#from = messages[0]?.seq ?? this.#from;
        this.root.ariaLive = "off";
        await this.#read({ mayFollow: false });
    }

    #readPage(query) {
        const search = new URLSearchParams({ limit: PAGE_SIZE, ...query });
        return call("GET", `/rooms/${this.room.id}/messages?${search}`).catch((error) => {
            // The node may come back restored from a backup, with other messages under the same head.
            this.#head = null;
            throw error;
        });
    }

    async #read({ mayFollow = true } = {}) {
        const read = ++this.#lastRead;
        const range = await readRange((query) => this.#readPage(query), this.#from);
        if (read !== this.#lastRead) return;
        const follows = mayFollow && this.#view.newest.hidden && this.root.scrollTop >= -AT_END_PX;
        // Start over at the newest page if new messages overflow the range, or if a restore removed all of it.
        const startsOver = range.messages.length ? follows && range.hasNewer : range.hasOlder;
        this.#from = startsOver ? null : (range.messages[0]?.seq ?? null);
        if (startsOver) return this.#read();
        this.#head = range.head;
        this.#draw(range, follows);
    }

    #draw({ messages, hasOlder, hasNewer }, follows) {
        const { older, newest, start } = this.#view;
        const anchor = [...this.#rows.values()].find((row) => top(row) >= top(this.root));
        const anchorTop = anchor && top(anchor);
        older.hidden = !hasOlder;
        newest.hidden = !hasNewer;
        start.hidden = hasOlder;
        this.#drawRows(messages);
        if (follows) this.root.scrollTop = 0;
        else if (anchor?.isConnected) this.root.scrollTop += top(anchor) - anchorTop;
    }

    /** Leaves unchanged rows in place, so selections survive and screen readers announce only what is new. */
    #drawRows(messages) {
        const rows = new Map();
        for (const message of messages) {
            const key = JSON.stringify(message);
            rows.set(key, this.#rows.get(key) ?? drawMessage(message));
        }
        for (const [key, row] of this.#rows) if (!rows.has(key)) row.remove();
        const list = this.#view.rows;
        for (const [index, row] of [...rows.values()].entries()) {
            if (!row.parentNode) list.insertBefore(row, list.children[index] ?? null);
        }
        this.#rows = rows;
    }
}

const top = (element) => element.getBoundingClientRect().top;

function drawMessage({ author, time, text, isDeleted, isEdited }) {
    const row = clone("message");
    row.root.classList.toggle("deleted", isDeleted);
    row.author.textContent = author;
    row.time.dateTime = time;
    row.time.textContent = TIME.format(new Date(time));
    row.text.textContent = text;
    if (!isEdited) row.edited.remove();
    return row.root;
}
