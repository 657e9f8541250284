import { asRefusal, type Message } from "@hubbub/sdk";
import { useEffect, useRef, useState } from "react";
import { client, useMe, useUser } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { Button } from "@/ui/button.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Field } from "@/ui/field.tsx";
import css from "./dialogs.module.css";
import { Excerpt } from "./excerpt.tsx";

/** Asks before a message goes for good. Whoever deletes somebody else's can say why. */
export function DeleteDialog({ message, onClose }: { message: Message; onClose: () => void }) {
    const { room, seq, by } = message;
    const reason = useRef<HTMLDivElement>(null);
    const [failure, setFailure] = useState("");
    const [isBusy, setBusy] = useState(false);
    const isMine = by === useMe()?.id;
    const name = useUser(by)?.display ?? "";
    useEffect(
        () => () => {
            // The menu that opened it has gone; go on from the message, or from the list once that is deleted.
            setTimeout(() => {
                if (document.activeElement !== document.body) return;
                const row = document.querySelector<HTMLElement>(`[data-room="${room}"][data-seq="${seq}"]`);
                (row ?? document.querySelector<HTMLElement>(`[data-list="${room}"]`))?.focus({ preventScroll: true });
            });
        },
        [room, seq],
    );
    const remove = async () => {
        setBusy(true);
        try {
            await client.delete(room, seq, reason.current?.querySelector("input")?.value.trim());
            onClose();
        } catch (error) {
            setFailure(errorMessage(asRefusal(error)));
            setBusy(false);
        }
    };
    return (
        <Dialog
            title={text("messages.deleteTitle")}
            onClose={onClose}
            actions={
                <>
                    <Button onClick={onClose}>{text("common.cancel")}</Button>
                    <Button kind="danger" busy={isBusy} onClick={remove}>
                        {text("messages.delete")}
                    </Button>
                </>
            }
        >
            <p>{isMine ? text("messages.deleteMine") : text("messages.deleteTheirs", { name })}</p>
            <Excerpt message={message} />
            {!isMine && (
                <div ref={reason}>
                    <Field label={text("messages.reason")} maxLength={512} />
                </div>
            )}
            {failure && (
                <p className={css.failure} role="alert">
                    {failure}
                </p>
            )}
        </Dialog>
    );
}
