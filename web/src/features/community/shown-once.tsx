import { text } from "@/lib/text/text.ts";
import { Button } from "@/ui/button.tsx";
import { CopyField } from "@/ui/copy-field.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import css from "./community.module.css";

export interface Secrets {
    title: string;
    hint: string;
    /** Pairs of label and value. */
    values: readonly (readonly [string, string])[];
}

/** A link, a token or a key that the server does not show again. */
export function ShownOnce({ title, hint, values, onClose }: Secrets & { onClose: () => void }) {
    return (
        <Dialog title={title} onClose={onClose} actions={<Button onClick={onClose}>{text("tokens.done")}</Button>}>
            <div className={css.dialog}>
                <p>{hint}</p>
                {values.map(([label, value]) => (
                    <div key={label}>
                        {values.length > 1 && <p aria-hidden="true">{label}</p>}
                        <CopyField label={label} value={value} />
                    </div>
                ))}
            </div>
        </Dialog>
    );
}
