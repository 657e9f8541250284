import { type PointerEvent, useState } from "react";
import { locale } from "@/lib/text/language.ts";
import { text } from "@/lib/text/text.ts";
import { niceTop, rateOf } from "./metrics.ts";
import css from "./rate-chart.module.css";
import { SPAN_MS } from "./use-nodes.ts";

interface Point {
    at: number;
    value: number;
}

const [WIDTH, HEIGHT] = [1_000, 200];
/** No value is shown when the pointer is further than this from every sample. */
const APART_MS = 10_000;
const MINUTES = [5, 4, 3, 2, 1, 0];

/** One rate over the last five minutes, with a text alternative for screen readers. */
export function RateChart({ name, points }: { name: string; points: readonly Point[] }) {
    const [pointed, setPointed] = useState<Point | null>(null);
    const last = points.at(-1);
    const end = last?.at ?? 0;
    const highest = Math.max(0, ...points.map(({ value }) => value));
    const top = niceTop(highest);
    const x = ({ at }: Point) => WIDTH * (1 - (end - at) / SPAN_MS);
    const y = ({ value }: Point) => HEIGHT * (1 - value / top);
    const line = points.map((point) => `${x(point).toFixed(1)} ${y(point).toFixed(1)}`).join("L");
    const first = points[0];

    const point = (event: PointerEvent<HTMLElement>) => {
        const { left, width } = event.currentTarget.getBoundingClientRect();
        const at = end - SPAN_MS * (1 - (event.clientX - left) / width);
        const distance = (one: Point) => Math.abs(one.at - at);
        const [nearest] = points.toSorted((one, other) => distance(one) - distance(other));
        setPointed(nearest && distance(nearest) < APART_MS ? nearest : null);
    };
    return (
        <figure className={css.chart}>
            <div className={css.values} aria-hidden="true">
                <span>{rateOf(top)}</span>
                <span>{rateOf(top / 2)}</span>
                <span>0</span>
            </div>
            <div className={css.plot} onPointerMove={point} onPointerLeave={() => setPointed(null)}>
                <svg
                    viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
                    preserveAspectRatio="none"
                    role="img"
                    aria-label={text("rates.chart", {
                        what: name,
                        now: rateOf(last?.value ?? 0),
                        top: rateOf(highest),
                    })}
                >
                    <path
                        className={css.grid}
                        d={`M0 .5H${WIDTH}M0 ${HEIGHT / 2}H${WIDTH}M0 ${HEIGHT - 0.5}H${WIDTH}`}
                    />
                    {first && last && points.length > 1 && (
                        <>
                            <path
                                className={css.area}
                                d={`M${x(first).toFixed(1)} ${HEIGHT}L${line}L${x(last).toFixed(1)} ${HEIGHT}Z`}
                            />
                            <path className={css.line} d={`M${line}`} />
                        </>
                    )}
                    {pointed && <path className={css.pointer} d={`M${x(pointed)} 0V${HEIGHT}`} />}
                </svg>
                {points.length < 2 && <p className={css.waiting}>{text("rates.waiting")}</p>}
                {pointed && (
                    <p className={css.note} data-end={x(pointed) > WIDTH / 2 || undefined} ref={placed(x(pointed))}>
                        <b>{rateOf(pointed.value)}</b> {clockOf(pointed.at)}
                    </p>
                )}
            </div>
            <div className={css.times} aria-hidden="true">
                {MINUTES.map((minutes) => (
                    <span key={minutes}>
                        {minutes ? text("rates.minutes", { count: `−${minutes}` }) : text("rates.now")}
                    </span>
                ))}
            </div>
        </figure>
    );
}

const placed = (x: number) => (element: HTMLElement | null) => {
    element?.style.setProperty("--x", `${(x / WIDTH) * 100}%`);
};

const clockOf = (at: number): string => new Intl.DateTimeFormat(locale(), { timeStyle: "medium" }).format(new Date(at));
