import type { CompositionEvent, ReactNode, RefObject, TextareaHTMLAttributes } from "react";
import css from "./text-area.module.css";

interface TextAreaProps extends TextareaHTMLAttributes<HTMLTextAreaElement> {
    area: RefObject<HTMLTextAreaElement | null>;
    /** Drawn over the textarea. */
    children: ReactNode;
}

/** Records the IME state on the element, because the tools may load in the middle of a composition. */
function mark(event: CompositionEvent<HTMLElement>): void {
    event.currentTarget.dataset.ime = event.type;
}

/** The textarea for Markdown. It grows with its text, up to a third of the window. */
export function TextArea({ area, children, ...attributes }: TextAreaProps) {
    return (
        <div className={css.scroller}>
            <div className={css.field}>
                <textarea ref={area} rows={1} onCompositionStart={mark} onCompositionEnd={mark} {...attributes} />
                {children}
            </div>
        </div>
    );
}
