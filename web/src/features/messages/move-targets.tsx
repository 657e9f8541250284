import { listThreads, type Message, type RoomId } from "@hubbub/sdk";
import { Hash, MessagesSquare, Plus } from "lucide-react";
import { type ReactNode, useState } from "react";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { text } from "@/lib/text/text.ts";
import { usePaged } from "@/lib/use-paged.ts";
import { useSimilarPosts } from "@/parts/lists/use-similar-posts.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import css from "./move-dialog.module.css";

export const NEW_THREAD = "new";

interface MoveTargetsProps {
    room: RoomId;
    /** Where the messages are now. */
    source: RoomId;
    messages: readonly Message[];
    error: string | undefined;
    /** Further fields for a thread that is new to the room. */
    children: ReactNode;
}

/** The form fields `target` and `title`. What is typed both filters the room's threads and names a new one. */
export function MoveTargets({ room, source, messages, error, children }: MoveTargetsProps) {
    const [entry, may] = [useRoomMetadata(room), usePermissions({ room })];
    const [typed, setTyped] = useState("");
    const [picked, setPicked] = useState("");
    const kind = entry?.kind === "forum" ? "Post" : "Thread";
    const title = typed.trim();
    const list = usePaged(room, (cursor) => listThreads(client.api, room, {}, cursor));
    const similar = useSimilarPosts(room, kind === "Post" ? title : "");
    const words = title.toLowerCase().split(/\s+/);
    const matching = list.value?.items.filter(({ room }) =>
        words.every((word) => room.name.toLowerCase().includes(word)),
    );
    const threads = new Map([...(matching ?? []), ...similar].map(({ room }) => [room.id, room]));
    const ownThreads = messages.flatMap(({ thread }) => thread?.room ?? []);
    const fixed = [
        (kind === "Thread" || ownThreads.length === messages.length) &&
            room !== source &&
            !title &&
            may("send") && { id: room, Icon: Hash, label: text("move.directly", { place: nameOfRoom(entry) }) },
        // A thread on a single message in its own room would move nothing.
        may("createThread") &&
            !messages[0]?.thread &&
            (room !== source || messages.length > 1 || kind === "Post") && {
                id: NEW_THREAD,
                Icon: Plus,
                label: text(`move.new${kind}`) + (title && `: ${title}`),
            },
    ].filter((option) => option !== false);
    const existing = [...threads.values()]
        .filter(({ id, archived }) => id !== source && !ownThreads.includes(id) && !archived)
        .map(({ id, name }) => ({ id, Icon: MessagesSquare, label: name }));
    const options = [...fixed, ...existing];
    const target = (options.find(({ id }) => id === picked) ?? fixed[0])?.id;
    return (
        <div className={css.targets}>
            <Field
                name="title"
                label={text(`move.to${kind}`)}
                placeholder={text(messages[0]?.thread ? "move.findToMerge" : `move.find${kind}`)}
                error={error}
                maxLength={100}
                autoComplete="off"
                onInput={({ currentTarget }) => setTyped(currentTarget.value)}
            />
            <div className={css.options} role="radiogroup" aria-label={text("move.target")}>
                {options.map(({ id, Icon, label }) => (
                    <label key={id}>
                        <Icon size={16} />
                        <bdi>{label}</bdi>
                        <input
                            type="radio"
                            name="target"
                            value={id}
                            checked={id === target}
                            onChange={() => setPicked(id)}
                        />
                    </label>
                ))}
                {list.value && !options.length && <p>{text("threads.none")}</p>}
                {list.refusal && <p role="alert">{errorMessage(list.refusal)}</p>}
                {list.value?.next && (
                    <Button kind="quiet" onClick={() => attempt(list.more())}>
                        {text("lists.more")}
                    </Button>
                )}
            </div>
            {target === NEW_THREAD && <p className={css.hint}>{text("move.newHint")}</p>}
            {(target === NEW_THREAD || target === room) && children}
        </div>
    );
}
