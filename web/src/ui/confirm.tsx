import { type ReactNode, useEffect, useId, useState } from "react";
import { text } from "@/lib/text/text.ts";
import { type FormErrors, useForm } from "@/lib/use-form.ts";
import { Button } from "./button.tsx";
import { Dialog } from "./dialog.tsx";
import { Field } from "./field.tsx";
import { FormNote } from "./form-note.tsx";

interface ConfirmProps {
    title: string;
    /** The label of the confirming button. */
    action: string;
    /** The button that declines, where "Cancel" would mislead. */
    cancel?: string;
    isDanger?: boolean;
    size?: "small" | "medium" | "large";
    /** Text that the user must type to confirm an irreversible action. */
    typed?: string;
    /** The explanation, and any fields that the action needs. */
    children?: ReactNode | ((errors: FormErrors) => ReactNode);
    /** Gets the values of the fields in `children`. */
    run: (values: Readonly<Record<string, string>>) => Promise<unknown>;
    onClose: () => void;
}

/** A confirmation dialog. It stays open if the action fails. */
export function Confirm({
    title,
    action,
    cancel,
    isDanger,
    size = "small",
    typed,
    children,
    run,
    onClose,
}: ConfirmProps) {
    const id = useId();
    const [name, setName] = useState("");
    const form = useForm({
        check: ({ typed: given = "" }) =>
            typed !== undefined && given.trim() !== typed.trim() ? { typed: text("forms.typeError") } : {},
        run: async (values) => {
            await run(values);
            onClose();
        },
    });
    useEffect(
        () => () => {
            // The action may have removed the element that opened the dialog.
            setTimeout(() => {
                if (document.activeElement === document.body) document.querySelector<HTMLElement>("main h1")?.focus();
            });
        },
        [],
    );
    useEffect(() => {
        // The error is at the end of the form, which may be longer than the screen.
        if (form.errors.form) form.props.ref.current?.scrollIntoView({ block: "end" });
    }, [form.errors.form]);
    return (
        <Dialog
            title={title}
            size={size}
            onClose={onClose}
            actions={
                <>
                    <Button onClick={onClose}>{cancel ?? text("common.cancel")}</Button>
                    <Button kind={isDanger ? "danger" : "primary"} type="submit" form={id} busy={form.isBusy}>
                        {action}
                    </Button>
                </>
            }
        >
            <form {...form.props} id={id} data-form="" style={{ display: "grid", gap: "16px" }}>
                {typeof children === "function" ? children(form.errors) : children}
                {typed !== undefined && (
                    <Field
                        name="typed"
                        label={text("forms.type", { name: typed })}
                        value={name}
                        onChange={(event) => setName(event.currentTarget.value)}
                        error={form.errors.typed}
                        autoComplete="off"
                        autoCapitalize="none"
                        spellCheck={false}
                    />
                )}
                <FormNote form={form} />
            </form>
        </Dialog>
    );
}
