import { deleteMessages, type Message } from "@hubbub/sdk";
import { client, useMe, useUser } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { Excerpt, Excerpts } from "./excerpt.tsx";
import { endSelection } from "./selection.ts";
import { useRefocus } from "./use-refocus.ts";

interface DeleteDialogProps {
    message: Message;
    /** A selection that begins with `message`. */
    selected?: readonly Message[] | undefined;
    onClose: () => void;
}

/** Confirms a deletion. Offers a reason field for other people's messages. */
export function DeleteDialog({ message, selected, onClose }: DeleteDialogProps) {
    const { room, seq, by } = message;
    const messages = selected ?? [message];
    const count = messages.length;
    const me = useMe()?.id;
    const isMine = messages.every((one) => one.by === me);
    const name = useUser(by)?.display ?? "";
    useRefocus(room, seq);
    const remove = async ({ reason = "" }: Values) => {
        if (!selected) return client.delete(room, seq, reason.trim());
        const seqs = selected.map((one) => one.seq);
        await deleteMessages(client.api, room, seqs, reason.trim());
        return endSelection(room);
    };
    const warning = count > 1 ? "messages.deleteMany" : isMine ? "messages.deleteMine" : "messages.deleteTheirs";
    return (
        <Confirm
            title={text("messages.deleteTitle", { count })}
            action={text("messages.delete")}
            size="medium"
            isDanger
            run={remove}
            onClose={onClose}
        >
            {(errors) => (
                <>
                    <p>{text(warning, { name })}</p>
                    {count > 1 ? <Excerpts messages={messages} /> : <Excerpt message={message} />}
                    {!isMine && (
                        <Field
                            name="reason"
                            label={text("messages.reason")}
                            error={errors.reason}
                            maxLength={512}
                            autoComplete="off"
                        />
                    )}
                </>
            )}
        </Confirm>
    );
}
