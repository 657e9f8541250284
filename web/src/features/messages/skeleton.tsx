import { text } from "@/lib/text/core.ts";
import css from "./skeleton.module.css";

/** Widths of names and lines in percent. They are fixed, so that nothing flickers. */
const ROWS = [
    [18, 72],
    [14, 46, 31],
    [22, 88, 64],
    [16, 38],
    [20, 57, 80, 25],
    [13, 69],
    [17, 44, 52],
    [21, 76],
    [15, 33, 61],
];

/** A placeholder in the shape of messages. */
export function Skeleton({ rows = ROWS.length }: { rows?: number }) {
    return (
        <div className={css.skeleton} role="status">
            <span className="visually-hidden">{text("common.loading")}</span>
            {ROWS.slice(-rows).map((lines) => (
                <div key={lines.join()} className={css.row} aria-hidden="true">
                    <i className={css.picture} />
                    <div>
                        {lines.map((width) => (
                            <i key={width} className={css.line} style={{ width: `${width}%` }} />
                        ))}
                    </div>
                </div>
            ))}
        </div>
    );
}
