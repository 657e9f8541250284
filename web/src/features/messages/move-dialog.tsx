import {
    asRefusal,
    BULK_MESSAGES_MAX,
    can,
    locateMessage,
    type Message,
    moveMessages,
    moveToNewThread,
    permissionsIn,
    type RoomEntry,
    type RoomId,
    readRoom,
    updateRoom,
} from "@hubbub/sdk";
import { TriangleAlert } from "lucide-react";
import { useContext, useId, useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { TagChoices } from "@/parts/lists/tag-choices.tsx";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { useRoomDetails } from "@/parts/room/use-room-details.ts";
import { Button } from "@/ui/button.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Select } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { toast } from "@/ui/toasts.tsx";
import { parentOf } from "./actions.ts";
import { Excerpts } from "./excerpt.tsx";
import css from "./move-dialog.module.css";
import { MoveTargets, NEW_THREAD } from "./move-targets.tsx";
import { OpenPost } from "./open-post.ts";
import { endSelection } from "./selection.ts";
import { useRefocus } from "./use-refocus.ts";

interface MoveDialogProps {
    message: Message;
    /** A selection that begins with `message`. */
    selected?: readonly Message[] | undefined;
    onClose: () => void;
}

/** Moves messages to a room, to one of its threads, or into a new thread. */
export function MoveDialog({ message, selected, onClose }: MoveDialogProps) {
    const id = useId();
    const source = message.room;
    const rooms = client.state.rooms.get();
    const home = useContext(OpenPost)?.forum ?? rooms.get(source)?.parent?.room ?? parentOf(source) ?? source;
    const [room, setRoom] = useState(home);
    // Fixed when the dialog opens, so that a second attempt repeats the same move.
    const [[chosen, later]] = useState(
        () => [selected ?? [message], selected || message.thread ? [] : messagesAfter(message)] as const,
    );
    const [withLater, setWithLater] = useState(false);
    const [chosenTags, setTags] = useState<string[]>();
    /** What the server wants confirmed about the chosen place. */
    const [risks, setRisks] = useState<{ isWider: boolean; expires: boolean } | null>(null);
    const details = useRoomDetails(room).value;
    const isForum = rooms.get(room)?.kind === "forum";
    const toMove = withLater ? [...chosen, ...later] : chosen;
    const post = toMove.length === 1 ? message.thread?.room : undefined;
    const ownTags = useLoaded(post ?? "", async () => (post ? (await readRoom(client.api, post)).tags : [])).value;
    // The server keeps a post's tags where the forum offers them.
    const tags = chosenTags ?? ownTags?.filter((tag) => details?.tags?.includes(tag)) ?? [];
    const count = toMove.length;
    const replies = toMove.reduce((sum, { thread }) => sum + (thread?.replies ?? 0), 0);
    useRefocus(source, message.seq);

    /** Returns the URL of the new place. */
    const move = async (to: string, title: string): Promise<string> => {
        const request = { seqs: toMove.map(({ seq }) => seq), confirm: !!risks };
        if (to === NEW_THREAD) {
            const thread = await moveToNewThread(client.api, source, { ...request, to: room }, title);
            if (tags.length) await updateRoom(client.api, thread.room, { tags });
            return routes.thread(room, thread.room);
        }
        const { moved } = await moveMessages(client.api, source, { ...request, to });
        const seq = moved[0]?.seq ?? 1;
        if (to !== room) return routes.thread(room, to, seq);
        if (!isForum) return routes.message(room, seq);
        let path = routes.room(room);
        for (const place of moved) {
            const { thread } = await locateMessage(client.api, place);
            if (thread && chosenTags) await updateRoom(client.api, thread.room, { tags });
            if (thread) path = routes.thread(room, thread.room);
        }
        return path;
    };
    const form = useForm({
        check: ({ target, title = "" }) => {
            if (!target) return { form: text("move.choose") };
            if (!isForum || (target !== NEW_THREAD && target !== room)) return {};
            if (target === NEW_THREAD && !title.trim()) return { title: text("forms.missing") };
            return details?.require_tag && !tags.length ? { form: text("forum.needsTag") } : {};
        },
        run: async ({ target = "", title = "" }) => {
            try {
                const path = await move(target, title.trim());
                toast(text("move.done", { count: count + replies }), {
                    label: text("notify.show"),
                    run: () => navigate(path),
                });
                endSelection(source);
                onClose();
            } catch (error) {
                const { code, field } = asRefusal(error);
                const isWider = code === "wider_audience";
                if (risks || !(isWider || code === "would_expire")) throw error;
                setRisks({ isWider, expires: field === "seqs" });
            }
        },
    });
    const place = nameOfRoom(rooms.get(room));
    return (
        <Dialog
            title={text("move.title", { count })}
            onClose={onClose}
            actions={
                <>
                    <Button onClick={onClose}>{text("common.cancel")}</Button>
                    <Button
                        kind={risks ? "danger" : "primary"}
                        type="submit"
                        form={id}
                        busy={form.isBusy}
                        // The second half of a double click must not answer the warning.
                        onClick={(event) => event.detail > 1 && event.preventDefault()}
                    >
                        {text(risks ? "move.anyway" : "move.action")}
                    </Button>
                </>
            }
        >
            <form
                {...form.props}
                id={id}
                className={css.form}
                onInput={(event) => {
                    form.props.onInput(event);
                    setRisks(null);
                }}
            >
                {message.deleted ? <p dir="auto">{message.thread?.title}</p> : <Excerpts messages={toMove} />}
                <Select
                    label={text("move.room")}
                    value={room}
                    onInput={({ currentTarget }) => {
                        setRoom(currentTarget.value);
                        setTags(undefined);
                    }}
                >
                    {writableRooms(home).map((entry) => (
                        <option key={entry.id} value={entry.id}>
                            {nameOfRoom(entry)}
                        </option>
                    ))}
                </Select>
                <MoveTargets key={room} room={room} source={source} messages={toMove} error={form.errors.title}>
                    {isForum && (
                        <TagChoices
                            label={text("forum.tags")}
                            tags={details?.tags ?? []}
                            chosen={tags}
                            onChange={setTags}
                        />
                    )}
                </MoveTargets>
                {later.length > 0 && (
                    <label className={css.later}>
                        <input type="checkbox" checked={withLater} onChange={() => setWithLater(!withLater)} />
                        {text("move.later", { count: later.length })}
                    </label>
                )}
                {replies > 0 && <p className={css.hint}>{text("move.replies", { count: replies })}</p>}
                {risks && (
                    <p className={css.warning} role="alert" tabIndex={-1} ref={focus}>
                        <TriangleAlert size={18} />
                        {[
                            risks.isWider &&
                                text(details?.published ? "move.published" : "move.wider", { place, count }),
                            risks.expires && text("move.expires", { place, count: count + replies }),
                        ]
                            .filter(Boolean)
                            .join(" ")}
                    </p>
                )}
                <FormNote form={form} />
            </form>
        </Dialog>
    );
}

/** Scrolls the warning into view, and keeps a held Enter from answering it. */
const focus = (element: HTMLElement | null) => element?.focus();

/** The rest of the room, if it is loaded and fits into one move. */
function messagesAfter({ room, seq }: Message): Message[] {
    const { messages, moreAfter } = client.timelines.get(room);
    const later = messages.filter((message) => message.seq > seq && !message.deleted);
    const isComplete = client.timelines.isOpen(room) && !moreAfter;
    return isComplete && later.length < BULK_MESSAGES_MAX ? later : [];
}

function writableRooms(home: RoomId): RoomEntry[] {
    const rooms = client.state.rooms.get();
    const isWritable = ({ id, community, kind, archived }: RoomEntry) => {
        if (community !== rooms.get(home)?.community || kind === "thread" || archived) return false;
        const permissions = permissionsIn(client.state, { room: id });
        return id === home || can(permissions, "send") || can(permissions, "sendInThreads");
    };
    return [...rooms.values()].filter(isWritable).sort((one, other) => one.name.localeCompare(other.name));
}
