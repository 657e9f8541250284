import { Eye } from "lucide-react";
import { type KeyboardEvent, memo, useState } from "react";
import { type Preferences, setPreferences, usePreferences } from "@/lib/preferences.ts";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "@/ui/button.tsx";
import { logicalKey } from "@/ui/logical-key.ts";
import { FORMATS, shortcutOf } from "./formats.ts";
import css from "./tools.module.css";
import type { Writing } from "./use-writing.ts";

interface ToolbarProps extends Pick<Writing, "field" | "held"> {
    /** Whether it is shown in a narrow composer too. */
    isUnfolded: boolean;
    isPreviewed: boolean;
    onPreview: () => void;
}

/** The mode to return to when rich text is switched off. */
let wayBefore: Preferences["writing"] = "markdown";

/** A single tab stop; the arrow keys move between its buttons. Memoised, so that typing does not render it. */
export const Toolbar = memo(function Toolbar({ field, held, isUnfolded, isPreviewed, onPreview }: ToolbarProps) {
    const [stop, setStop] = useState(0);
    const { writing: way } = usePreferences();
    const isRich = way === "rich";
    const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
        const buttons = [...event.currentTarget.querySelectorAll("button")];
        const step = { ArrowRight: 1, ArrowLeft: -1 }[logicalKey(event.key)];
        if (!step) return;
        event.preventDefault();
        const next = (stop + step + buttons.length) % buttons.length;
        setStop(next);
        buttons[next]?.focus();
    };
    return (
        <div
            className={css.toolbar}
            data-unfolded={isUnfolded || undefined}
            role="toolbar"
            aria-label={text("composer.format")}
            onKeyDown={onKeyDown}
        >
            <div className={css.formats}>
                {FORMATS.map((format, at) => (
                    <IconButton
                        key={format.name}
                        label={text(format.name)}
                        data-tip={`${text(format.name)} (${shortcutOf(format)})`}
                        icon={<format.Icon size={16} />}
                        {...(held && { pressed: held.includes(format.name) })}
                        tabIndex={at === stop ? 0 : -1}
                        // The selection stays in the field.
                        onPointerDown={(event) => event.preventDefault()}
                        onClick={() => field.current?.format(format)}
                    />
                ))}
            </div>
            <button
                type="button"
                className={css.way}
                aria-pressed={isRich}
                data-tip={text("composer.richTip")}
                tabIndex={stop === FORMATS.length ? 0 : -1}
                onPointerDown={(event) => event.preventDefault()}
                onClick={() => {
                    if (!isRich) wayBefore = way;
                    setPreferences({ writing: isRich ? wayBefore : "rich" });
                }}
            >
                {text("composer.rich")}
            </button>
            <IconButton
                label={text("composer.preview")}
                icon={<Eye size={16} />}
                pressed={isPreviewed}
                tabIndex={stop === FORMATS.length + 1 ? 0 : -1}
                onPointerDown={(event) => event.preventDefault()}
                onClick={onPreview}
            />
        </div>
    );
});
