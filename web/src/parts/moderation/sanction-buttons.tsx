import css from "./history.module.css";
import type { SanctionItem } from "./sanctions.tsx";

/** A row of sanctions, from the mildest to the strictest. */
export function SanctionButtons({ items, onChosen }: { items: readonly SanctionItem[]; onChosen?: () => void }) {
    if (!items.length) return null;
    return (
        <div className={css.sanctions}>
            {items.map(({ action, icon, label, run }) => (
                <button
                    key={action}
                    type="button"
                    data-action={action}
                    onClick={() => {
                        onChosen?.();
                        run();
                    }}
                >
                    {icon}
                    {label}
                </button>
            ))}
        </div>
    );
}
