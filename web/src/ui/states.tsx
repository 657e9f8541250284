/** Loading and empty states. */

import type { Refusal } from "@hubbub/sdk";
import type { ReactNode } from "react";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/core.ts";
import { Button } from "./button.tsx";
import css from "./states.module.css";

export function Loading() {
    return (
        <p className={css.state} role="status">
            <span className={css.dots} aria-hidden="true">
                <i />
                <i />
                <i />
            </span>
            <span className="visually-hidden">{text("common.loading")}</span>
        </p>
    );
}

export function Empty({ title, children }: { title: string; children?: ReactNode }) {
    return (
        <div className={css.state}>
            <p className={css.title}>{title}</p>
            {children}
        </div>
    );
}

export function Failed({ refusal, onRetry }: { refusal: Refusal; onRetry?: () => void }) {
    return (
        <div className={css.state} role="alert">
            <p className={css.title}>{errorMessage(refusal)}</p>
            {onRetry && <Button onClick={onRetry}>{text("common.retry")}</Button>}
        </div>
    );
}
