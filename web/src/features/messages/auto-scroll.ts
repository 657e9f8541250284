/**
 * Whether the end of the list is followed. That is the reader's intent and not geometry: in a busy room the end is
 * somewhere else all the time. It ends when they scroll up by wheel, touch, key or scrollbar, and begins when they come
 * down to the end.
 */

import { createStore } from "@/lib/store.ts";

export type Scrolled = Pick<HTMLElement, "scrollTop" | "scrollHeight" | "clientHeight">;

const END_PX = 4;

export class AutoScroll {
    readonly isFollowing;
    /** Whether the end is out of sight by more than a glance. */
    readonly isFar = createStore(false);
    /** Set while the window ends before the room does. */
    moreAfter = false;
    private isPressed = false;
    private top = 0;
    private height = 0;

    constructor(
        private readonly element: () => Scrolled | null,
        isFollowing: boolean,
    ) {
        this.isFollowing = createStore(isFollowing);
    }

    private get left(): number {
        const element = this.element();
        return element ? element.scrollHeight - element.clientHeight - element.scrollTop : 0;
    }

    /** The reader went up. */
    release(): void {
        const element = this.element();
        if (element && element.scrollHeight > element.clientHeight) this.isFollowing.set(false);
    }

    /** The end is to be followed from now on. */
    follow(): void {
        this.isFollowing.set(true);
        this.stay();
    }

    /** The end is on screen, and stays there when more comes. */
    get isStaying(): boolean {
        return this.isFollowing.get() && !this.isPressed && !this.moreAfter;
    }

    /** After rows came or changed their height: stays at the end, if that is followed. */
    stay = (): void => {
        const element = this.element();
        // Asking for positions makes the browser lay out the page: nobody pays for that who reads further up.
        if (!element || !this.isFollowing.get()) return;
        if (this.isStaying && this.left >= 1) element.scrollTop = element.scrollHeight;
        this.top = element.scrollTop;
        this.height = element.scrollHeight - element.clientHeight;
    };

    scrolled(): void {
        const element = this.element();
        if (!element) return;
        const { scrollTop, scrollHeight, clientHeight } = element;
        const isDown = scrollTop >= this.top;
        const isShorter = scrollHeight - clientHeight < this.height;
        this.top = scrollTop;
        this.height = scrollHeight - clientHeight;
        const { left } = this;
        // Unless there is less to scroll, somebody went up: the browser, to what it was asked to find, or the scrollbar.
        if (!isDown && (!isShorter || this.isPressed) && left > END_PX) this.isFollowing.set(false);
        this.isFar.set(this.moreAfter || left > clientHeight * 0.75);
        if (isDown && left <= END_PX && !this.moreAfter) this.isFollowing.set(true);
    }

    /** The list went to a row. Where that is the end, the end is followed. */
    arrived(): void {
        this.top = 0;
        this.scrolled();
    }

    /** A pressed mouse selects text or holds the scrollbar: nothing moves under it. */
    press(isPressed: boolean): void {
        if (isPressed === this.isPressed) return;
        this.isPressed = isPressed;
        if (!isPressed) this.stay();
    }
}
