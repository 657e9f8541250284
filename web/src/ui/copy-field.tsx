import { Check, Copy } from "lucide-react";
import { useEffect, useState } from "react";
import { copy } from "@/lib/copy.ts";
import { text } from "@/lib/text/text.ts";
import { Button } from "./button.tsx";
import css from "./copy-field.module.css";

const SHOWN_MS = 2_000;

/** A value with a copy button. A click selects it, for browsers that block clipboard access. */
export function CopyField({ label, value }: { label: string; value: string }) {
    const [isCopied, setCopied] = useState(false);
    useEffect(() => {
        if (!isCopied) return;
        const timer = setTimeout(() => setCopied(false), SHOWN_MS);
        return () => clearTimeout(timer);
    }, [isCopied]);
    return (
        <div className={css.row}>
            <div className={css.box} data-value={value}>
                <textarea
                    rows={1}
                    readOnly
                    aria-label={label}
                    value={value}
                    onFocus={(event) => event.currentTarget.select()}
                    onClick={(event) => event.currentTarget.select()}
                />
            </div>
            <Button
                onClick={() =>
                    void copy(value).then(
                        () => setCopied(true),
                        () => {},
                    )
                }
            >
                {isCopied ? <Check size={16} /> : <Copy size={16} />}
                <span aria-live="polite">{text(isCopied ? "common.copied" : "common.copy")}</span>
            </Button>
        </div>
    );
}
