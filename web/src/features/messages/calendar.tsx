import { asRefusal } from "@hubbub/sdk";
import { ChevronLeft, ChevronRight } from "lucide-react";
import { type KeyboardEvent, useLayoutEffect, useRef, useState } from "react";
import { errorMessage } from "@/lib/error-message.ts";
import { language } from "@/lib/text/language.ts";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "@/ui/button.tsx";
import { logicalKey } from "@/ui/logical-key.ts";
import css from "./calendar.module.css";

const WEEK = [0, 1, 2, 3, 4, 5, 6];
const STEPS: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7 };

const plus = (day: Date, days: number) => new Date(day.getFullYear(), day.getMonth(), day.getDate() + days);
const plusMonths = (day: Date, months: number) => new Date(day.getFullYear(), day.getMonth() + months, 1);
const format = (day: Date, options: Intl.DateTimeFormatOptions) =>
    new Intl.DateTimeFormat(language(), options).format(day);

/** 1 is Monday, 7 Sunday. */
function firstWeekday(): number {
    const locale = new Intl.Locale(navigator.language) as Intl.Locale & { getWeekInfo?: () => { firstDay: number } };
    return locale.getWeekInfo?.().firstDay ?? 1;
}

/** A month view for jumping to a date. Future days cannot be chosen. */
export function Calendar({ shown, onPick }: { shown: Date; onPick: (day: Date) => Promise<void> }) {
    const [chosen, choose] = useState(() => plus(shown, 0));
    const [failure, setFailure] = useState("");
    const [isBusy, setBusy] = useState(false);
    const grid = useRef<HTMLTableElement>(null);
    const isMoved = useRef(true);
    useLayoutEffect(() => {
        if (isMoved.current) grid.current?.querySelector<HTMLElement>('[tabindex="0"]')?.focus();
        isMoved.current = false;
    });
    const today = plus(new Date(), 0);
    const month = plusMonths(chosen, 0);
    const offset = (month.getDay() - firstWeekday() + 7) % 7;
    const start = plus(month, -offset);
    const weeks = Math.ceil((offset + plus(plusMonths(month, 1), -1).getDate()) / 7);

    const go = (day: Date) => choose(day > today ? today : day);
    const pick = async (day: Date) => {
        setBusy(true);
        try {
            await onPick(day);
        } catch (error) {
            setFailure(errorMessage(asRefusal(error)));
            setBusy(false);
        }
    };
    const onKeyDown = (event: KeyboardEvent) => {
        const step = STEPS[logicalKey(event.key)];
        if (step) go(plus(chosen, step));
        else if (event.key === "PageUp") go(plusMonths(chosen, -1));
        else if (event.key === "PageDown") go(plusMonths(chosen, 1));
        else return;
        isMoved.current = true;
        event.preventDefault();
    };
    return (
        <div className={css.calendar} aria-busy={isBusy}>
            <div className={css.head}>
                <IconButton
                    label={text("messages.monthBefore")}
                    icon={<ChevronLeft size={18} />}
                    onClick={() => go(plusMonths(chosen, -1))}
                />
                <b aria-live="polite">{format(month, { month: "long", year: "numeric" })}</b>
                <IconButton
                    label={text("messages.monthAfter")}
                    icon={<ChevronRight size={18} />}
                    disabled={plusMonths(chosen, 1) > today}
                    onClick={() => go(plusMonths(chosen, 1))}
                />
            </div>
            <table ref={grid} onKeyDown={onKeyDown}>
                <thead>
                    <tr>
                        {WEEK.map((day) => (
                            <th key={day} scope="col" abbr={format(plus(start, day), { weekday: "long" })}>
                                {format(plus(start, day), { weekday: "narrow" })}
                            </th>
                        ))}
                    </tr>
                </thead>
                <tbody>
                    {WEEK.slice(0, weeks).map((week) => (
                        <tr key={week}>
                            {WEEK.map((weekday) => {
                                const day = plus(start, week * 7 + weekday);
                                const isToday = day.getTime() === today.getTime();
                                return (
                                    <td key={weekday}>
                                        <button
                                            type="button"
                                            tabIndex={day.getTime() === chosen.getTime() ? 0 : -1}
                                            disabled={day > today || isBusy}
                                            data-outside={day.getMonth() !== month.getMonth() || undefined}
                                            aria-current={isToday ? "date" : undefined}
                                            aria-label={format(day, { dateStyle: "full" })}
                                            onClick={() => pick(day)}
                                        >
                                            {day.getDate()}
                                        </button>
                                    </td>
                                );
                            })}
                        </tr>
                    ))}
                </tbody>
            </table>
            {failure && <p role="alert">{failure}</p>}
            <button type="button" className={css.beginning} disabled={isBusy} onClick={() => pick(new Date(0))}>
                {text("messages.toBeginning")}
            </button>
        </div>
    );
}
