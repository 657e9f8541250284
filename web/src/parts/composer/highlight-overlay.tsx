import { createElement, memo, type ReactNode } from "react";
import { SourceStyle, sourceStylesOf } from "@/parts/markdown/source-styles.ts";
import { hasFence } from "./fences.ts";
import css from "./highlight-overlay.module.css";
import type { Named } from "./names.ts";

interface HighlightOverlayProps {
    text: string;
    named: readonly Named[];
    /** The offset at which the text exceeds the length limit. */
    end: number;
    isPlain: boolean;
}

/**
 * A highlighted copy of the text, laid over the textarea's transparent text. It changes no character's width, so the
 * caret stays aligned. It also gives the field its height.
 */
export const HighlightOverlay = memo(function HighlightOverlay({ text, named, end, isPlain }: HighlightOverlayProps) {
    const children = isPlain ? [text] : stretches(text, named, end);
    const attributes = { className: css.painted, "aria-hidden": true, "data-painted": hasFence(text) ? "code" : "" };
    // The final line break gives an empty last line its height.
    return createElement("div", attributes, ...children, "\n");
});

const NAMES = Object.keys(SourceStyle) as (keyof typeof SourceStyle)[];

function stretches(text: string, named: readonly Named[], end: number): ReactNode[] {
    const paint = sourceStylesOf(text);
    for (const { from, to } of named) paint.fill(SourceStyle.mention, from, to);
    for (let at = end; at < paint.length; at++) paint[at] = (paint[at] ?? 0) | SourceStyle.excess;
    const drawn: ReactNode[] = [];
    for (let from = 0, to = 0; from < text.length; from = to) {
        const here = paint[from] ?? 0;
        while (to < text.length && paint[to] === here) to++;
        const words = text.slice(from, to);
        const className = NAMES.filter((name) => here & SourceStyle[name])
            .map((name) => css[name])
            .join(" ");
        drawn.push(className ? createElement("span", { className }, words) : words);
    }
    return drawn;
}
