import type { Status } from "@hubbub/sdk";
import css from "./status-mark.module.css";

/** A standalone status icon: disc, leaf, square or ring. */
export function StatusMark({ status }: { status: Status }) {
    return <span className={`${css.mark} ${css[status]}`} aria-hidden="true" />;
}
