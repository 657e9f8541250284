/**
 * Turns the `private` members of classes into `#` members, whose names the minifier may shorten.
 *
 * The unit tests run on the result. A private member must be reached as `this.name`, or by destructuring `this`, which
 * keeps its name.
 */

import type { Plugin } from "vite";

const MEMBER = /^ {4}private ((?:readonly |async |get )?)(\w+)/gm;
/** Up to where its own statements begin. */
const CONSTRUCTOR = /^ {4}constructor\([\s\S]*?\) \{(?=\}?\n)(?:\n {8}super\(\);)?/gm;
const PARAMETER = /private (?:readonly )?(\w+)/g;

function rewrite(source: string): string {
    const kept = [...source.matchAll(/\{([^{}]*)\} = this;/g)].flatMap(([, names = ""]) => names.match(/\w+/g));
    const renamed = new Set<string>();
    const takes = (name: string) => !kept.includes(name) && renamed.add(name);
    return source
        .replace(MEMBER, (line, modifier, name) => (takes(name) ? `    ${modifier}#${name}` : line))
        .replace(CONSTRUCTOR, (head) => {
            const names = [...head.matchAll(PARAMETER)].map(([, name = ""]) => name).filter(takes);
            const plain = head.replace(PARAMETER, (parameter, name) => (names.includes(name) ? name : parameter));
            const each = (write: (name: string) => string) => names.map(write).join("");
            return each((name) => `#${name};`) + plain + each((name) => `this.${name} = ${name};`);
        })
        .replace(/\bthis\.(\w+)/g, (use, name) => (renamed.has(name) ? `this.#${name}` : use));
}

export const privateNames: Plugin = {
    name: "private-names",
    enforce: "pre",
    transform: {
        filter: { id: { include: /\.ts$/, exclude: /\/node_modules\// }, code: /\bprivate \w/ },
        handler: (source) => ({ code: rewrite(source), map: null }),
    },
};
