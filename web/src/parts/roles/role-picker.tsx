import type { Role } from "@hubbub/sdk";
import { Check, Plus } from "lucide-react";
import { RoleDot } from "./role-badges.tsx";
import css from "./role-picker.module.css";

interface RolePickerProps {
    label: string;
    hint?: string;
    roles: readonly Role[];
    chosen: readonly string[];
    onChange: (chosen: string[], toggled: Role) => void;
}

/** Roles as chips that can be ticked; nothing if there are none. */
export function RolePicker({ label, hint, roles, chosen, onChange }: RolePickerProps) {
    if (!roles.length) return null;
    return (
        <fieldset className={css.picker}>
            <legend>{label}</legend>
            {roles.map((role) => {
                const isChosen = chosen.includes(role.id);
                const toggled = isChosen ? chosen.filter((id) => id !== role.id) : [...chosen, role.id];
                return (
                    <label key={role.id}>
                        <input type="checkbox" checked={isChosen} onChange={() => onChange(toggled, role)} />
                        <RoleDot role={role} />
                        <bdi>{role.name}</bdi>
                        {isChosen ? <Check size={14} /> : <Plus size={14} />}
                    </label>
                );
            })}
            {hint && <p>{hint}</p>}
        </fieldset>
    );
}
