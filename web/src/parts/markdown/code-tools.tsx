/** Additions to a code block after its first paint: highlighting, the language's name and a copy button. */

import { Check, Copy } from "lucide-react";
import { createElement, Fragment, type ReactNode, useEffect, useState } from "react";
import { copy } from "@/lib/copy.ts";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "@/ui/button.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./code-block.module.css";
import type { Token } from "./highlight.ts";

/** Caches highlighted code, so that a message that scrolls back into view is not drawn twice. */
const coloured = new Map<string, readonly Token[]>();
const COLOURED_MAX = 100;
const COPIED_MS = 2_000;

/** Shows plain code at once, and highlights it when the language's grammar has loaded. */
export function ColouredCode({ code, language }: { code: string; language: string }) {
    const tokens = useTokens(code, language);
    return createElement(Fragment, null, ...(tokens ? draw(tokens) : [code]));
}

export function CodeTools({ code, language }: { code: string; language: string }) {
    const [isCopied, setCopied] = useState(false);
    useEffect(() => {
        if (!isCopied) return;
        const timer = setTimeout(() => setCopied(false), COPIED_MS);
        return () => clearTimeout(timer);
    }, [isCopied]);
    return (
        <div className={css.tools}>
            {language && <span className={css.language}>{language}</span>}
            <IconButton
                label={text(isCopied ? "common.copied" : "markdown.copyCode")}
                icon={isCopied ? <Check size={15} /> : <Copy size={15} />}
                onClick={() =>
                    copy(code).then(
                        () => setCopied(true),
                        () => toast(text("markdown.noCopy")),
                    )
                }
            />
        </div>
    );
}

const draw = (tokens: readonly Token[]): ReactNode[] =>
    tokens.map((token) =>
        typeof token === "string"
            ? token
            : createElement("span", { className: css[token.kind] }, ...draw(token.children)),
    );

function useTokens(code: string, language: string): readonly Token[] | null {
    const key = `${language}\n${code}`;
    const [tokens, setTokens] = useState(() => coloured.get(key) ?? null);
    useEffect(() => {
        const known = coloured.get(key) ?? null;
        setTokens(known);
        if (known || !language) return;
        let isCurrent = true;
        import("./highlight.ts")
            .then(({ highlight }) => highlight(code, language))
            .then((found) => {
                if (!found) return;
                if (coloured.size >= COLOURED_MAX) coloured.delete(coloured.keys().next().value ?? "");
                coloured.set(key, found);
                if (isCurrent) setTokens(found);
            })
            .catch(() => {
                // It stays plain.
            });
        return () => {
            isCurrent = false;
        };
    }, [key, code, language]);
    return tokens;
}
