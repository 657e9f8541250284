/**
 * Tracks whether the list follows its end. This is based on the reader's intent, not on geometry, because the end of a
 * busy room moves constantly. Scrolling up by any means stops following, and scrolling to the end resumes it.
 */

import { createStore } from "@/lib/store.ts";

export type Scrolled = Pick<HTMLElement, "scrollTop" | "scrollHeight" | "clientHeight">;

const END_PX = 4;

export class AutoScroll {
    readonly isFollowing;
    /** Whether the end is far below the viewport. */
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

    /** Stops following, because the reader scrolled up. */
    release(): void {
        const element = this.element();
        if (element && element.scrollHeight > element.clientHeight) this.isFollowing.set(false);
    }

    /** Starts following the end. */
    follow(): void {
        this.isFollowing.set(true);
        this.stay();
    }

    /** Whether the end is visible and will stay so as messages arrive. */
    get isStaying(): boolean {
        return this.isFollowing.get() && !this.isPressed && !this.moreAfter;
    }

    /** Scrolls to the end, if following. Called after rows are added or resized. */
    stay = (): void => {
        const element = this.element();
        // Reading positions forces a layout, so skip it unless following.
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
        // Unless the content shrank, an upward scroll came from find-in-page or the scrollbar.
        if (!isDown && (!isShorter || this.isPressed) && left > END_PX) this.isFollowing.set(false);
        this.isFar.set(this.moreAfter || left > clientHeight * 0.75);
        if (isDown && left <= END_PX && !this.moreAfter) this.isFollowing.set(true);
    }

    /** Called after a jump to a row. Resumes following if the row is at the end. */
    arrived(): void {
        this.top = 0;
        this.scrolled();
    }

    /** Suspends scrolling while the mouse is pressed, since it may be selecting text or dragging the scrollbar. */
    press(isPressed: boolean): void {
        if (isPressed === this.isPressed) return;
        this.isPressed = isPressed;
        if (!isPressed) this.stay();
    }
}
