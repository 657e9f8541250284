/**
 * List virtualisation: which rows are rendered, and scroll anchoring while that changes.
 *
 * Rendered rows are in normal flow and are not measured individually. The others are replaced by space of estimated
 * height. Wrong estimates are corrected without moving the visible rows.
 */

import type { AutoScroll } from "./auto-scroll.ts";
import { type Entry, indexOfSeq } from "./entries.ts";

/** The estimated row height until some rows have been measured. */
const ROW_PX = 48;
/** The overscan. It is extended when half of it is left, and trimmed at three times this size. */
const OVERSCAN_PX = 900;
/** Rows added per step while the viewport is still covered, to keep frames short. */
const STEP = 8;
/** The most consecutive range adjustments for one external change. */
const ADJUSTMENTS_MAX = 10;
/** Rows ignore the pointer for this long after a scroll event, so that they are not highlighted as they pass. */
const SCROLL_ENDS_MS = 150;
/** Space above a jump's target, to show that there are rows before it. */
const ABOVE_PX = 64;

export type Align = "start" | "center" | "nearest";
type Part = readonly [from: number, to: number];

/** The viewport height of the last list, used for the first render of the next. */
let viewPx = globalThis.innerHeight;

const placeOf = (entry: Entry | undefined): number => entry?.seq ?? Number.POSITIVE_INFINITY;

/** Underestimates the height, since extra rows cost less than a second layout. */
function guessPx(entry: Entry, above: Entry | undefined): number {
    const { text } = entry;
    const lines = 1 + Math.floor(text.length / 120) + (text.match(/\n/g)?.length ?? 0);
    const isOther = !above || ("by" in above && "by" in entry && above.by !== entry.by);
    return Math.min(viewPx, 4 + 22 * lines + (isOther ? 34 : 0));
}

/** The start index of the rows that fill `px` above `to` (exclusive). */
export function fillUp(entries: readonly Entry[], to: number, px: number): number {
    let at = to;
    for (let left = px; left > 0 && at > 0; at--) left -= guessPx(entries[at - 1] as Entry, entries[at - 2]);
    return at;
}

/** The end index of the rows that fill `px`, starting at `from`. */
export function fillDown(entries: readonly Entry[], from: number, px: number): number {
    let at = from;
    for (let left = px; left > 0 && at < entries.length; at++) left -= guessPx(entries[at] as Entry, entries[at - 1]);
    return at;
}

export class RowWindow {
    /** The number of jumps so far. */
    jumps = 0;
    /** A busy room renders no overscan. */
    isBusy = false;
    /** Overscan waits until the first rows are painted. */
    private isSeen = false;
    private isHidden = false;
    private entries: readonly Entry[] = [];
    /** The rendered range, and the seqs at its ends, which locate it after the list changes. */
    private part: Part = [0, 0];
    private ends: Part = [0, 0];
    /** The space above the rendered range, in pixels. */
    private before = 0;
    /** The space above the next range, if known. */
    private nextBefore: number | null = null;
    private rowPx = ROW_PX;
    private adjustments = 0;
    private scrollEnds: ReturnType<typeof setTimeout> | undefined;
    /** The scroll anchor: a visible row, its offset, and the scroll position at that time. */
    private anchor: { row: Element; top: number; scrollTop: number } | null = null;
    /** The last jump's target. While visible it is the anchor, so that it stays put when the width changes. */
    private visited: Element | undefined;
    private scroller: HTMLElement | null = null;
    private box: HTMLElement | null = null;
    private redraw = () => {};

    constructor(
        private readonly autoScroll: AutoScroll,
        /** The target of a pending jump. */
        private goal: { seq: number; align: Align } | null = null,
    ) {}

    /** Attaches the rows' container and a redraw callback. Returns a function that detaches them. */
    attach(box: HTMLElement | null, redraw: () => void): () => void {
        const scroller = box?.parentElement;
        if (!scroller) return () => {};
        this.box = box;
        this.scroller = scroller;
        this.redraw = redraw;
        const observer = new ResizeObserver(this.resized);
        for (const element of [scroller, ...scroller.children]) observer.observe(element);
        addEventListener("resize", this.resized);
        scroller.addEventListener("pointermove", this.pointed);
        const end = this.autoScroll.isFollowing.subscribe(() => this.autoScroll.isStaying && redraw());
        return () => {
            observer.disconnect();
            removeEventListener("resize", this.resized);
            scroller.removeEventListener("pointermove", this.pointed);
            end();
            this.box = this.scroller = null;
        };
    }

    /** Enables overscan once the first rows are painted. */
    seen(): void {
        this.isSeen = true;
        this.adjustments = 0;
        if (this.scroller && !this.isHidden) this.adjustRange();
    }

    /** The rows to draw. */
    partOf(entries: readonly Entry[]): Part {
        const { length } = entries;
        const [first, last] = this.ends;
        const from = indexOfSeq(entries, first);
        const to = this.autoScroll.isStaying || last === Infinity ? length : indexOfSeq(entries, last + 1);
        const isKnown = this.entries.length > 0 && from < to;
        if (this.goal && length) {
            const at = Math.min(indexOfSeq(entries, this.goal.seq), length - 1);
            if (isKnown && at >= from && at < to) return [from, to];
            return [fillUp(entries, at, viewPx / 2), fillDown(entries, at, viewPx)];
        }
        // While following the end, rows that scroll out are removed in batches.
        const most = 20 + (1.5 * (viewPx + OVERSCAN_PX)) / this.rowPx;
        if (isKnown && (!this.autoScroll.isStaying || to - from <= most)) return [from, to];
        return to < length ? [to, fillDown(entries, to, viewPx)] : [fillUp(entries, length, viewPx), length];
    }

    /** Call after a range is rendered, before it is painted. */
    drawn(entries: readonly Entry[], part: Part): void {
        const [from, to] = part;
        const isSame = entries === this.entries;
        const moved = from - this.part[0];
        if (!isSame) this.adjustments = 0;
        this.entries = entries;
        this.part = part;
        this.ends = [placeOf(entries[from]), this.autoScroll.isStaying ? Infinity : placeOf(entries[to - 1])];
        if (!this.scroller) return;
        const guess = from * this.rowPx;
        let before = this.nextBefore ?? this.before + moved * this.rowPx;
        this.nextBefore = null;
        if (before < guess / 2 || before > guess * 2) before = guess;
        this.makeRoom(before);
        this.isHidden = this.scroller.clientHeight === 0;
        if (this.isHidden) return;
        const { goal } = this;
        this.goal = null;
        if (goal) this.arrive(goal);
        else if (this.autoScroll.isStaying) this.autoScroll.stay();
        else this.restoreAnchor(isSame);
        this.note();
        this.adjustRange();
    }

    /** Scrolls to a row and anchors to it. */
    jump(index: number, align: Align): void {
        if (align !== "nearest") this.autoScroll.isFollowing.set(false);
        this.goal = { seq: placeOf(this.entries[index]), align };
        this.adjustments = 0;
        this.jumps++;
        this.redraw();
    }

    scrolled(): void {
        if (!this.scroller?.clientHeight) return;
        this.adjustments = 0;
        // A scroll that only corrects the position leaves the rows clickable.
        if (this.isBusy || this.anchor?.scrollTop !== this.scroller.scrollTop) this.suspendHover();
        this.autoScroll.scrolled();
        this.note();
        this.adjustRange();
    }

    /** Suspends hover effects during a scroll, except under a pressed button, whose click would be lost. */
    private suspendHover(): void {
        const { box } = this;
        if (!box || box.matches(":active")) return;
        clearTimeout(this.scrollEnds);
        box.style.pointerEvents = "none";
        this.scrollEnds = setTimeout(this.scrollEnded, SCROLL_ENDS_MS);
    }

    private scrollEnded = (): void => {
        if (this.box) this.box.style.pointerEvents = "";
    };

    /** Moving the pointer restores hover effects at once. */
    private pointed = ({ movementX, movementY }: PointerEvent): void => {
        if (movementX || movementY) this.scrollEnded();
    };

    /** The indices of the first and last visible rows. */
    get inView(): Part {
        const { scroller, part } = this;
        if (!scroller) return part;
        const { scrollTop, clientHeight } = scroller;
        return [part[0] + this.rowAt(scrollTop), part[0] + this.rowAt(scrollTop + clientHeight - 8) - 1];
    }

    private readonly resized = (): void => {
        const { scroller, anchor, isHidden } = this;
        if (!scroller) return;
        this.isHidden = scroller.clientHeight === 0;
        if (this.isHidden) return;
        if (scroller.clientHeight !== viewPx) this.adjustments = 0;
        if (this.goal) this.drawn(this.entries, this.part);
        else if (this.autoScroll.isStaying) this.autoScroll.stay();
        else if (isHidden && anchor) scroller.scrollTop = anchor.scrollTop + this.topOf(anchor.row) - anchor.top;
        // No anchoring at the very top, so that content added there is visible.
        else if (scroller.scrollTop > 0) this.restoreAnchor(true);
        this.note();
        this.adjustRange();
    };

    // ── Geometry ─────────────────────────────────────────────────────────────────────────────────

    /** The rows in the rendered range, without a focused row that is kept outside it. */
    private get rows(): Element[] {
        return [...(this.box?.children ?? [])].filter((row) => !row.hasAttribute("data-kept"));
    }

    /** The element's offset from the top of the scrollable content. */
    private topOf(element: Element): number {
        const { scroller } = this;
        if (!scroller) return 0;
        return element.getBoundingClientRect().top - scroller.getBoundingClientRect().top + scroller.scrollTop;
    }

    /** The first of the drawn rows that begins at this height or below. */
    private rowAt(top: number, rows = this.rows): number {
        let [from, to] = [0, rows.length];
        while (from < to) {
            const middle = (from + to) >> 1;
            if (this.topOf(rows[middle] as Element) < top) from = middle + 1;
            else to = middle;
        }
        return from;
    }

    private note(): void {
        const { scroller } = this;
        if (!scroller) return;
        const { scrollTop, clientHeight } = scroller;
        const { rows } = this;
        const { visited } = this;
        const offset = visited && rows.includes(visited) ? this.topOf(visited) - scrollTop : -1;
        const isVisible = offset >= 0 && offset < clientHeight;
        const row = isVisible ? visited : rows[Math.min(this.rowAt(scrollTop, rows), rows.length - 1)];
        this.anchor = row ? { row, top: this.topOf(row), scrollTop } : null;
        if (clientHeight) viewPx = clientHeight;
    }

    // ── Updates ──────────────────────────────────────────────────────────────────────────────────

    private makeRoom(before: number): void {
        const after = (this.entries.length - this.part[1]) * this.rowPx;
        this.before = this.part[0] ? Math.max(0, before) : 0;
        if (this.box) this.box.style.paddingBlock = `${this.before}px ${after}px`;
    }

    /** Restores the anchor's position on screen, by resizing the space above it where that is allowed. */
    private restoreAnchor(bySpacer: boolean): void {
        const { scroller, anchor } = this;
        if (!scroller || !anchor?.row.isConnected) return;
        const by = this.topOf(anchor.row) - anchor.top;
        if (Math.abs(by) < 0.5) return;
        const before = this.before - by;
        if (bySpacer && this.part[0] && before > (this.part[0] * this.rowPx) / 2) this.makeRoom(before);
        else scroller.scrollTop += by;
    }

    private arrive({ seq, align }: { seq: number; align: Align }): void {
        const { scroller, rows, part } = this;
        const row = rows[Math.min(indexOfSeq(this.entries, seq) - part[0], rows.length - 1)];
        if (!scroller || !row) return;
        this.visited = row;
        const [top, { height }] = [this.topOf(row), row.getBoundingClientRect()];
        const { scrollTop, clientHeight } = scroller;
        const toEnd = top + height - clientHeight;
        if (align === "nearest") scroller.scrollTop = Math.min(Math.max(scrollTop, toEnd), top);
        else if (align === "start" || height > clientHeight * 0.6) scroller.scrollTop = top - ABOVE_PX;
        else scroller.scrollTop = (top + toEnd) / 2;
        this.autoScroll.arrived();
    }

    /** Extends the rendered range near the viewport, and trims it far from the viewport. */
    private adjustRange(): void {
        const { scroller, entries, part, rows } = this;
        const [first, last] = [rows[0], rows.at(-1)];
        if (!scroller?.clientHeight || !first || !last) return;
        const { scrollTop, clientHeight } = scroller;
        const [top, end] = [this.topOf(first), this.topOf(last) + last.getBoundingClientRect().height];
        const [above, below] = [scrollTop - top, end - scrollTop - clientHeight];
        const { isStaying } = this.autoScroll;
        const beyond = this.isSeen && !(this.isBusy && isStaying) ? OVERSCAN_PX : 0;
        const rowsOf = (px: number) => Math.ceil(px / this.rowPx);
        const start = top - this.before;
        if (rows.length > 9) this.rowPx = (end - top) / rows.length;

        let [from, to] = part;
        if (above < -clientHeight && from > 0) {
            // The scrollbar or a key jumped outside the rendered range.
            const share = Math.max(0, scrollTop - start) / this.before;
            from = Math.max(0, Math.floor(share * part[0]) - 4);
            to = fillDown(entries, from, clientHeight * 1.5);
            this.nextBefore = (this.before * from) / part[0];
        } else if (below < -clientHeight && to < entries.length) {
            from = Math.min(part[1] + Math.max(0, rowsOf(-below - clientHeight) - 4), entries.length - 1);
            to = fillDown(entries, from, clientHeight * 1.5);
            if (to === entries.length) from = fillUp(entries, to, clientHeight * 1.5);
            this.nextBefore = end - start + (from - part[1]) * this.rowPx;
        } else {
            const step = (px: number) => (px > beyond ? rowsOf(px) : Math.min(rowsOf(px), STEP));
            if (from > 0 && above <= beyond / 2) from = Math.max(0, from - step(beyond - above + 1));
            else if (above > OVERSCAN_PX * 3 && !isStaying) {
                from += this.rowAt(scrollTop - OVERSCAN_PX, rows);
                this.nextBefore = this.topOf(rows[from - part[0]] as Element) - start;
            }
            if (to < entries.length && below <= beyond / 2)
                to = Math.min(entries.length, to + step(beyond - below + 1));
            else if (below > OVERSCAN_PX * 3 && !isStaying)
                to = Math.min(to, part[0] + this.rowAt(scrollTop + clientHeight + OVERSCAN_PX, rows) + 1);
        }
        if ((from === part[0] && to === part[1]) || this.adjustments++ > ADJUSTMENTS_MAX) return;
        this.ends = [placeOf(entries[from]), placeOf(entries[to - 1])];
        this.redraw();
    }
}
