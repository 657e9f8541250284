import { BULK_MESSAGES_MAX } from "@hubbub/sdk";
import { FolderInput, Trash2, X } from "lucide-react";
import { useEffect } from "react";
import { useValue } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import type { ListState } from "./list-state.ts";
import css from "./selection.module.css";
import { actOnSelection, bulkActionsIn, endSelection, refreshSelection, selection } from "./selection.ts";

/** Below a list while its messages are being selected: their number, and what can be done with them. */
export function SelectionBar({ room, line, scroller }: Pick<ListState, "room" | "line" | "scroller">) {
    const count = useValue(selection).length;
    usePermissions({ room });
    const may = bulkActionsIn(room);
    useEffect(() => refreshSelection(line.messages), [line.messages]);
    useEffect(() => {
        // The menu that began the selection may have given the focus back to the composer.
        const first = scroller.current?.querySelector<HTMLElement>(
            `[data-room="${room}"][data-seq="${selection.get()[0]?.seq}"]`,
        );
        if (!document.activeElement?.matches("article, dialog *")) first?.focus({ preventScroll: true });
        return () => endSelection(room);
    }, [room, scroller]);
    const end = () => {
        endSelection(room);
        scroller.current?.focus({ preventScroll: true });
    };
    return (
        <section
            className={css.bar}
            aria-label={text("selection.title")}
            onKeyDown={(event) => {
                if (event.key !== "Escape") return;
                event.preventDefault();
                end();
            }}
        >
            <IconButton label={text("selection.end")} icon={<X size={18} />} onClick={end} />
            <p>
                <b role="status">{text(count < BULK_MESSAGES_MAX ? "selection.count" : "selection.full", { count })}</b>
                <small>{text("selection.hint")}</small>
            </p>
            {may.move && (
                <Button disabled={!count} onClick={() => actOnSelection("move")}>
                    <FolderInput size={16} className="pointing" />
                    {text("move.open")}
                </Button>
            )}
            {may.delete && (
                <Button className={css.delete} disabled={!count} onClick={() => actOnSelection("delete")}>
                    <Trash2 size={16} />
                    {text("selection.delete")}
                </Button>
            )}
        </section>
    );
}
