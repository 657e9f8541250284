import type { Room } from "@hubbub/sdk";
import { CircleCheck, Lock } from "lucide-react";
import { text } from "@/lib/text/text.ts";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import { Badge } from "@/ui/panel.tsx";

/** Whether a thread is solved or locked, and its tags. */
export function ThreadLabels({ room }: { room: Pick<Room, "solved" | "locked" | "tags"> }) {
    return (
        <>
            {room.solved && (
                <Badge kind="ok">
                    <CircleCheck size={12} />
                    {text("threads.solved")}
                </Badge>
            )}
            {room.locked && (
                <Badge>
                    <Lock size={12} />
                    {text("threads.locked")}
                </Badge>
            )}
            {room.tags?.map((tag) => (
                <Badge key={tag}>
                    <bdi>
                        <EmojiText text={tag} />
                    </bdi>
                </Badge>
            ))}
        </>
    );
}
