import css from "./voice.module.css";

/** A waveform of values from 0 to 255. The share `played` of it is highlighted. */
export function Bars({ values, played = 0 }: { values: readonly number[]; played?: number }) {
    return (
        <span className={css.bars} aria-hidden="true">
            {values.map((value, at) => (
                <i
                    key={at}
                    style={{ height: `${value / 2.55}%` }}
                    data-played={at < played * values.length || undefined}
                />
            ))}
        </span>
    );
}
