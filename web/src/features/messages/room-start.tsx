import { isConversation, type Refusal, type RoomId } from "@hubbub/sdk";
import { Hash, Lock, Megaphone, MessagesSquare } from "lucide-react";
import { errorMessage } from "@/lib/error-message.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { text } from "@/lib/text/core.ts";
import { ConversationAvatar } from "@/parts/room/conversation-avatar.tsx";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { Button } from "@/ui/button.tsx";
import css from "./room-start.module.css";
import { Skeleton } from "./skeleton.tsx";

interface RoomStartProps {
    room: RoomId;
    isEmpty: boolean;
    /** Older messages have yet to load. The placeholder has the same height as the final content. */
    isLoading: boolean;
    failure: Refusal | null;
    onRetry: () => void;
}

/** Above the first message: where the room begins. */
export function RoomStart({ room, isEmpty, isLoading, failure, onRetry }: RoomStartProps) {
    const entry = useRoomMetadata(room);
    if (failure) {
        return (
            <div className={css.start} role="alert">
                <p>{errorMessage(failure)}</p>
                <Button onClick={onRetry}>{text("common.retry")}</Button>
            </div>
        );
    }
    if (isLoading) return <div className={css.start}>{<Skeleton rows={4} />}</div>;
    if (!entry) return <div className={css.start} />;
    const name = nameOfRoom(entry);
    const isDirect = isConversation(entry);
    const Icon = entry.private || entry.restricted ? Lock : entry.kind === "announcement" ? Megaphone : Hash;
    return (
        <div className={css.start}>
            {isDirect ? (
                <ConversationAvatar room={entry} size={48} />
            ) : (
                <span className={css.tile} aria-hidden="true">
                    {entry.kind === "thread" ? <MessagesSquare size={24} /> : <Icon size={24} />}
                </span>
            )}
            <h2>{name}</h2>
            <p>{text(isDirect ? "messages.beginningDirect" : "messages.beginning", { room: name })}</p>
            {isEmpty && !entry.archived && <p>{text("messages.empty")}</p>}
        </div>
    );
}
