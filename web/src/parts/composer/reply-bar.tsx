import type { RoomId, Seq } from "@hubbub/sdk";
import { Reply, X } from "lucide-react";
import { useTimeline, useUser } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { wordsOf } from "@/parts/files/kind.ts";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { IconButton } from "@/ui/button.tsx";
import css from "./tools.module.css";

/** Shows the message that the next one replies to. */
export function ReplyBar({ room, seq, onCancel }: { room: RoomId; seq: Seq; onCancel: () => void }) {
    const message = useTimeline(room).messages.find((one) => one.seq === seq);
    const name = useUser(message?.by ?? "")?.display ?? text("common.someone");
    return (
        <div className={css.reply}>
            <Reply size={15} className="pointing" />
            <p>
                <b>{text("composer.replyTo", { name })}</b> {message && <Markdown text={wordsOf(message)} inline />}
            </p>
            <IconButton label={text("composer.noReply")} icon={<X size={16} />} onClick={onCancel} />
        </div>
    );
}
