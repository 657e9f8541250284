import { createElement, memo, type ReactNode } from "react";
import { Paint, paintOf } from "@/parts/markdown/paint.ts";
import { hasFence } from "./fences.ts";
import type { Named } from "./names.ts";
import css from "./painted.module.css";

interface PaintedProps {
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
export const Painted = memo(function Painted({ text, named, end, isPlain }: PaintedProps) {
    const children = isPlain ? [text] : stretches(text, named, end);
    const attributes = { className: css.painted, "aria-hidden": true, "data-painted": hasFence(text) ? "code" : "" };
    // The final line break gives an empty last line its height.
    return createElement("div", attributes, ...children, "\n");
});

const NAMES = Object.keys(Paint) as (keyof typeof Paint)[];

function stretches(text: string, named: readonly Named[], end: number): ReactNode[] {
    const paint = paintOf(text);
    for (const { from, to } of named) paint.fill(Paint.mention, from, to);
    for (let at = end; at < paint.length; at++) paint[at] = (paint[at] ?? 0) | Paint.excess;
    const drawn: ReactNode[] = [];
    for (let from = 0, to = 0; from < text.length; from = to) {
        const here = paint[from] ?? 0;
        while (to < text.length && paint[to] === here) to++;
        const words = text.slice(from, to);
        const className = NAMES.filter((name) => here & Paint[name])
            .map((name) => css[name])
            .join(" ");
        drawn.push(className ? createElement("span", { className }, words) : words);
    }
    return drawn;
}
