/**
 * Replaces the icon factory of `lucide-react` (see vite.config.ts), which reads an unused context on every render of
 * every icon.
 */

import { createElement, type SVGProps } from "react";

interface Drawing {
    readonly node: readonly (readonly [tag: string, attributes: object])[];
}

interface IconProps extends SVGProps<SVGSVGElement> {
    size?: number;
}

const LINES = {
    viewBox: "0 0 24 24",
    fill: "none",
    stroke: "currentColor",
    "stroke-width": 2,
    "stroke-linecap": "round",
    "stroke-linejoin": "round",
};

export default function iconOf({ node }: Drawing) {
    const lines = node.map(([tag, attributes]) => createElement(tag, attributes));
    return ({ size = 24, ...props }: IconProps) => {
        const isHidden = props["aria-label"] ? undefined : true;
        return createElement("svg", { ...LINES, width: size, height: size, "aria-hidden": isHidden, ...props }, lines);
    };
}
