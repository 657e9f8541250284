import type { RoomId, Seq, Timestamp } from "@hubbub/sdk";
import { ChevronDown } from "lucide-react";
import { dayLabel } from "@/lib/format.ts";
import { useLiveText } from "@/lib/live-text.ts";
import { text } from "@/lib/text/core.ts";
import { openedTool } from "./actions.ts";
import css from "./separator.module.css";

interface DayProps {
    room: RoomId;
    /** The calendar opens at this message's month. */
    seq: Seq;
    ts: Timestamp;
}

/** Marks a new day, the first unread message, or both. */
export function Separator({ isDay, isNew, ...day }: DayProps & { isDay: boolean; isNew: boolean }) {
    return (
        <div className={css.separator} data-new={isNew || undefined} data-day={isDay || undefined}>
            {isDay && <DayButton {...day} />}
            {isNew && <span className={css.tab}>{text("messages.new")}</span>}
        </div>
    );
}

/** Names a day, and opens the calendar. */
export function DayButton({ room, seq, ts }: DayProps) {
    return (
        <button
            type="button"
            className={css.day}
            aria-haspopup="dialog"
            data-tip={text("messages.goToDate")}
            onClick={({ currentTarget }) =>
                openedTool.set({ kind: "calendar", room, seq, at: currentTarget.getBoundingClientRect() })
            }
        >
            {useLiveText(() => dayLabel(ts))}
            <ChevronDown size={14} aria-hidden="true" />
        </button>
    );
}
