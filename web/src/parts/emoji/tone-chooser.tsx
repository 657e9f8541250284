import { type KeyboardEvent, useRef, useState } from "react";
import { useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import css from "./emoji-picker.module.css";
import type { Emoji } from "./list.ts";
import { chooseTone, chosenTone, TONES, withTone } from "./tones.ts";

const HAND = { emoji: "✋", hasTones: true } as Emoji;

/** A hand in the chosen skin tone, which expands to all six. */
export function ToneChooser() {
    const tone = useValue(chosenTone);
    const [isOpen, open] = useState(false);
    const opener = useRef<HTMLButtonElement>(null);
    const close = () => {
        open(false);
        requestAnimationFrame(() => opener.current?.focus());
    };
    if (!isOpen) {
        return (
            <button
                ref={opener}
                type="button"
                className={css.tone}
                aria-label={`${text("emoji.tone")}: ${text(`emoji.tone.${tone}`)}`}
                data-tip={text("emoji.tone")}
                onClick={() => open(true)}
            >
                {withTone(HAND, tone)}
            </button>
        );
    }
    const onKeyDown = (event: KeyboardEvent) => {
        if (event.key !== "Escape") return;
        event.preventDefault();
        event.stopPropagation();
        close();
    };
    return (
        // biome-ignore lint/a11y/useSemanticElements: a fieldset would draw an unwanted border
        <div role="group" className={css.tones} aria-label={text("emoji.tone")} onKeyDown={onKeyDown}>
            {TONES.map((one) => (
                <button
                    key={one}
                    ref={one === tone ? (element) => element?.focus() : undefined}
                    type="button"
                    className={css.tone}
                    aria-label={text(`emoji.tone.${one}`)}
                    aria-pressed={one === tone}
                    onClick={() => {
                        chooseTone(one);
                        close();
                    }}
                >
                    {withTone(HAND, one)}
                </button>
            ))}
        </div>
    );
}
