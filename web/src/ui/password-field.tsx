import { Eye, EyeOff } from "lucide-react";
import { type InputHTMLAttributes, useState } from "react";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "./button.tsx";
import { Field } from "./field.tsx";

interface PasswordFieldProps extends InputHTMLAttributes<HTMLInputElement> {
    label: string;
    hint?: string;
    error?: string | undefined;
}

/** A password field with a button that reveals it. */
export function PasswordField(props: PasswordFieldProps) {
    const [isShown, show] = useState(false);
    return (
        <Field
            {...props}
            type={isShown ? "text" : "password"}
            autoCapitalize="none"
            autoCorrect="off"
            spellCheck={false}
            end={
                <IconButton
                    label={text("forms.showPassword")}
                    icon={isShown ? <EyeOff size={18} /> : <Eye size={18} />}
                    pressed={isShown}
                    onClick={() => show(!isShown)}
                />
            }
        />
    );
}
