import { useId } from "react";
import { nameAt, useMe } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { legible } from "@/parts/roles/legible.ts";
import css from "./colour-field.module.css";
import { SWATCHES } from "./role-draft.ts";

/** A colour input cannot be empty. */
const NO_COLOUR = "#9aa3ad";

/** Chooses a role's colour, and shows a name with it in both themes. */
export function ColourField({ value, onChange }: { value: string; onChange: (colour: string) => void }) {
    const group = useId();
    const name = nameAt(useMe());
    const swatches = [
        { colour: "", label: text("roles.noColour") },
        ...(Object.keys(SWATCHES) as (keyof typeof SWATCHES)[]).map((hue) => ({
            colour: SWATCHES[hue],
            label: text(`colour.${hue}`),
        })),
    ];
    const isCustom = !swatches.some(({ colour }) => colour === value);
    return (
        <fieldset className={css.field}>
            <legend>{text("roles.colour")}</legend>
            <div className={css.swatches}>
                {swatches.map(({ colour, label }) => (
                    <input
                        key={colour}
                        type="radio"
                        name={group}
                        aria-label={label}
                        title={label}
                        style={{ background: colour }}
                        checked={colour === value}
                        onChange={() => onChange(colour)}
                    />
                ))}
                <span data-chosen={isCustom || undefined} style={isCustom ? { background: value } : {}}>
                    <input
                        type="color"
                        aria-label={text("colour.custom")}
                        title={text("colour.custom")}
                        value={value || NO_COLOUR}
                        onChange={(event) => onChange(event.currentTarget.value)}
                    />
                </span>
            </div>
            <div className={css.samples}>
                {(["light", "dark"] as const).map((theme) => (
                    <p key={theme} className={css[theme]}>
                        <bdi style={{ color: value && legible(value, theme) }}>{name}</bdi>
                        {text(`colour.${theme}`)}
                    </p>
                ))}
            </div>
            <p className={css.hint}>{text("colour.hint")}</p>
        </fieldset>
    );
}
