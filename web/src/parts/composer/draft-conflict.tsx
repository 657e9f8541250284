import type { RoomId } from "@hubbub/sdk";
import { useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { Button } from "@/ui/button.tsx";
import css from "./draft-conflict.module.css";
import { draftSync } from "./draft-sync.ts";
import type { Writing } from "./use-writing.ts";

/** Offers the text that was written on another device while this one had its own. */
export function DraftConflict({ room, field }: { room: RoomId } & Pick<Writing, "field">) {
    const other = useValue(draftSync.conflict(room));
    if (!other) return null;
    const resolve = (how: "append" | "discard") => {
        draftSync.resolve(room, how);
        field.current?.focus();
    };
    return (
        <div className={css.conflict}>
            <p role="status">
                <b>{text("drafts.conflict")}</b>
                <bdi>{other}</bdi>
            </p>
            <Button onClick={() => resolve("append")}>{text("drafts.append")}</Button>
            <Button kind="quiet" onClick={() => resolve("discard")}>
                {text("drafts.discard")}
            </Button>
        </div>
    );
}
