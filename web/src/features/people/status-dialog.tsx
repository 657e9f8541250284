import { useState } from "react";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { myStatus, setMyStatus } from "@/parts/person/my-status.ts";
import { Button } from "@/ui/button.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import actions from "./dialog-actions.module.css";
import css from "./status-dialog.module.css";

const EMOJI = ["💬", "🎧", "☕", "🍜", "🚲", "🏠", "🌴", "🤒", "🔕"];

export default function StatusDialog({ onClose }: { onClose: () => void }) {
    const before = myStatus();
    const [emoji, setEmoji] = useState(before.emoji);
    const choices = before.emoji && !EMOJI.includes(before.emoji) ? [before.emoji, ...EMOJI] : EMOJI;
    const form = useForm({
        run: async ({ status = "" }) => {
            await setMyStatus({ text: status.trim(), emoji });
            onClose();
        },
    });
    return (
        <Dialog title={text("people.statusTitle")} onClose={onClose} size="small">
            <form {...form.props} className={css.form}>
                <Field
                    label={text("people.statusText")}
                    hint={text("people.statusHint")}
                    name="status"
                    maxLength={128}
                    defaultValue={before.text}
                    autoComplete="off"
                    error={form.errors.status}
                />
                <fieldset className={css.emoji}>
                    <legend className="visually-hidden">{text("people.statusEmoji")}</legend>
                    {["", ...choices].map((one) => (
                        <label key={one}>
                            <input type="radio" name="emoji" checked={one === emoji} onChange={() => setEmoji(one)} />
                            <span>{one || "–"}</span>
                            {!one && <span className="visually-hidden">{text("people.statusNone")}</span>}
                        </label>
                    ))}
                </fieldset>
                <FormNote form={form} />
                <div className={actions.actions}>
                    <Button onClick={onClose}>{text("common.cancel")}</Button>
                    <Button kind="primary" type="submit" busy={form.isBusy}>
                        {text("common.save")}
                    </Button>
                </div>
            </form>
        </Dialog>
    );
}
