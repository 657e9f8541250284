import type { RoomId, Seq, Timestamp } from "@hubbub/sdk";
import { ChevronDown } from "lucide-react";
import { useAging } from "@/lib/aging.ts";
import { dayLabel } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { openedTool } from "./actions.ts";
import css from "./separator.module.css";

interface DayProps {
    room: RoomId;
    /** The message at whose month the calendar opens. */
    seq: Seq;
    ts: Timestamp;
}

/** Begins a day, what is unread, or both in one line. */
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
            {useAging(() => dayLabel(ts))}
            <ChevronDown size={14} aria-hidden="true" />
        </button>
    );
}
