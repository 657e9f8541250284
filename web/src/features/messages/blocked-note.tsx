import { text } from "@/lib/text/core.ts";
import css from "./message-row.module.css";

/** Stands in for the message of a blocked person. */
export function BlockedNote({ onShow }: { onShow: () => void }) {
    return (
        <p className={css.deleted}>
            {text("blocks.message")}{" "}
            <button type="button" className={css.show} onClick={onShow}>
                {text("blocks.show")}
            </button>
        </p>
    );
}
