import { ArrowDown, ArrowUp, X } from "lucide-react";
import { useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import type { AutoScroll } from "./auto-scroll.ts";
import css from "./pills.module.css";

interface PresentPillProps {
    autoScroll: AutoScroll;
    /** The number of new messages by others below the viewport. */
    news: number;
    onGo: () => void;
}

/** Jumps to the end of the room. */
export function PresentPill({ autoScroll, news, onGo }: PresentPillProps) {
    const isFollowing = useValue(autoScroll.isFollowing);
    const isFar = useValue(autoScroll.isFar);
    if (isFollowing || (!isFar && !news)) return null;
    return (
        <button type="button" className={`${css.pill} ${css.below} ${news ? css.new : ""}`} onClick={onGo}>
            {news ? text("messages.news", { count: news }) : text("messages.toPresent")}
            <ArrowDown size={16} aria-hidden="true" />
        </button>
    );
}

/** Jumps to the first unread message when it is above the loaded range. */
export function UnreadPill({ onGo, onDismiss }: { onGo: () => void; onDismiss: () => void }) {
    return (
        <div className={`${css.pill} ${css.above} ${css.new}`}>
            <button type="button" onClick={onGo}>
                {text("messages.toUnread")}
                <ArrowUp size={16} aria-hidden="true" />
            </button>
            <button type="button" aria-label={text("common.close")} onClick={onDismiss}>
                <X size={16} />
            </button>
        </div>
    );
}
