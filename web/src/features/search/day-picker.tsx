import { useLayoutEffect, useRef, useState } from "react";
import { text } from "@/lib/text/text.ts";
import { Button } from "@/ui/button.tsx";
import css from "./search-field.module.css";

interface DayPickerProps {
    /** Gets the day as `2026-05-03`. */
    onChoose: (day: string) => void;
    onClose: () => void;
}

/** Picks a day with the browser's date input. */
export function DayPicker({ onChoose, onClose }: DayPickerProps) {
    const field = useRef<HTMLInputElement>(null);
    const [day, setDay] = useState("");
    useLayoutEffect(() => {
        field.current?.focus();
        try {
            field.current?.showPicker();
        } catch {
            // Not every browser can open the picker, but the day can still be typed.
        }
    }, []);
    return (
        // biome-ignore lint/a11y/noStaticElementInteractions: keys of the field and the button in it
        <div
            className={css.day}
            onKeyDown={(event) => {
                if (event.key === "Escape") onClose();
                else if (event.key === "Enter" && day) onChoose(day);
                else return;
                event.preventDefault();
                event.stopPropagation();
            }}
        >
            <input
                ref={field}
                type="date"
                aria-label={text("search.day")}
                value={day}
                onInput={(event) => setDay(event.currentTarget.value)}
            />
            <Button kind="primary" disabled={!day} onClick={() => onChoose(day)}>
                {text("search.useDay")}
            </Button>
        </div>
    );
}
