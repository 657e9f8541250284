import { useSyncExternalStore } from "react";
import css from "./toasts.module.css";
import { toasts } from "./toasts.tsx";

/** Draws the toasts, clear of any composer. */
export default function ToastList() {
    const shown = useSyncExternalStore(toasts.subscribe, toasts.get);
    const composers = shown.length ? [...document.querySelectorAll("[data-composer]")] : [];
    const heights = composers
        .map((composer) => composer.getBoundingClientRect())
        .map(({ top }) => top && innerHeight - top);
    const style = { "--composer-height": `${Math.max(0, ...heights)}px` } as object;
    return (
        <div className={css.toasts} style={style} role="status" aria-live="polite">
            {shown.map(({ id, message, action }) => (
                <div key={id} className={css.toast}>
                    <span>{message}</span>
                    {action && (
                        <button type="button" onClick={action.run}>
                            {action.label}
                        </button>
                    )}
                </div>
            ))}
        </div>
    );
}
