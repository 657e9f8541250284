import type { Message } from "@hubbub/sdk";
import { Check } from "lucide-react";
import { useLayoutEffect, useRef, useSyncExternalStore } from "react";
import { useUser } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import css from "./selection.module.css";
import { selection, selectRangeTo, toggleSelected } from "./selection.ts";

/** A checkbox that covers its whole row. The row keeps the focus, so that the list's keys go on working. */
export default function SelectBox({ message }: { message: Message }) {
    const box = useRef<HTMLButtonElement>(null);
    const name = useUser(message.by)?.display ?? text("common.someone");
    const isSelected = useSyncExternalStore(selection.subscribe, () =>
        selection.get().some(({ seq }) => seq === message.seq),
    );
    useLayoutEffect(() => {
        const row = box.current?.parentElement;
        if (isSelected) row?.setAttribute("aria-description", text("selection.selected"));
        return () => row?.removeAttribute("aria-description");
    }, [isSelected]);
    return (
        // biome-ignore lint/a11y/useSemanticElements: Firefox does not pass a Shift-click from a label to its input
        <button
            ref={box}
            type="button"
            role="checkbox"
            className={css.box}
            tabIndex={-1}
            disabled={message.deleted}
            aria-checked={isSelected}
            aria-label={text("selection.message", { name })}
            // Shift would also select the text in between.
            onMouseDown={(event) => event.preventDefault()}
            onClick={({ shiftKey, currentTarget }) => {
                (shiftKey ? selectRangeTo : toggleSelected)(message);
                currentTarget.parentElement?.focus({ preventScroll: true });
            }}
        >
            <span>{isSelected && <Check size={14} />}</span>
        </button>
    );
}
