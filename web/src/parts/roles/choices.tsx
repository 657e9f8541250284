import css from "./roles.module.css";

interface ChoicesProps {
    label: string;
    options: readonly { id: string; name: string }[];
    chosen: readonly string[];
    onChange: (chosen: string[]) => void;
}

/** Checkboxes for roles or rooms; nothing if there are none. */
export function Choices({ label, options, chosen, onChange }: ChoicesProps) {
    if (!options.length) return null;
    const toggle = (id: string) => onChange(chosen.includes(id) ? chosen.filter((one) => one !== id) : [...chosen, id]);
    return (
        <fieldset className={css.choices}>
            <legend>{label}</legend>
            {options.map(({ id, name }) => (
                <label key={id}>
                    <input type="checkbox" checked={chosen.includes(id)} onChange={() => toggle(id)} />
                    <bdi>{name}</bdi>
                </label>
            ))}
        </fieldset>
    );
}
