import css from "./progress.module.css";

/** A progress bar. `share` is from 0 to 1; without it the bar only shows that work is going on. */
export function Progress({ label, share }: { label: string; share?: number | undefined }) {
    // An element that has had a value does not become indeterminate again.
    if (share === undefined) return <progress key="unknown" className={css.progress} aria-label={label} />;
    return <progress className={css.progress} aria-label={label} max={1} value={share} />;
}
