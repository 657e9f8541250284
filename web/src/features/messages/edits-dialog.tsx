import { asRefusal, type Edit, listEdits, type Message } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { momentOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Loading } from "@/ui/states.tsx";
import css from "./dialogs.module.css";

/** A message's edit history, newest first. */
export function EditsDialog({ message, onClose }: { message: Message; onClose: () => void }) {
    const { room, seq, edited_at } = message;
    const [edits, setEdits] = useState<readonly Edit[] | null>(null);
    const [failure, setFailure] = useState("");
    // Reloads if the message is edited while the dialog is open.
    useEffect(() => {
        listEdits(client.api, room, seq).then(setEdits, (error) => setFailure(errorMessage(asRefusal(error))));
    }, [room, seq, edited_at]);
    const texts = [...(edits ?? [])].reverse();
    return (
        <Dialog title={text("messages.edits")} onClose={onClose}>
            {failure && (
                <p className={css.failure} role="alert">
                    {failure}
                </p>
            )}
            {!edits && !failure && <Loading />}
            {edits && (
                <ol className={css.edits}>
                    {texts.map((edit, index) => (
                        <li key={edit.seq}>
                            <p className={css.head}>
                                <time dateTime={edit.ts}>{momentOf(edit.ts)}</time>
                                {index === 0 && <b>{text("messages.now")}</b>}
                            </p>
                            <div className={css.words}>
                                <Markdown text={edit.text} />
                            </div>
                        </li>
                    ))}
                </ol>
            )}
        </Dialog>
    );
}
