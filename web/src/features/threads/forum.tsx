import type { RoomId } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { client, useTimeline } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { CardList } from "@/parts/lists/card-list.tsx";
import lists from "@/parts/lists/lists.module.css";
import { ThreadCard } from "@/parts/lists/thread-card.tsx";
import { useRoomDetails } from "@/parts/room/use-room-details.ts";
import { Button } from "@/ui/button.tsx";
import { Segments } from "@/ui/segments.tsx";
import css from "./forum.module.css";
import { NewPostDialog } from "./post-dialogs.tsx";
import { TagChoices } from "./tag-choices.tsx";
import { useThreads } from "./use-threads.ts";

const FILTERS = { all: {}, open: { solved: false }, solved: { solved: true } };

/** A forum's posts, by activity. */
export default function Forum({ room }: { room: RoomId }) {
    const [filter, setFilter] = useState<keyof typeof FILTERS>("all");
    const [tag, setTag] = useState<string>();
    const [isPosting, setPosting] = useState(false);
    const list = useThreads(room, { ...FILTERS[filter], ...(tag && { tag }) });
    const [forum, may, { applied, messages }] = [
        useRoomDetails(room).value,
        usePermissions({ room }),
        useTimeline(room),
    ];
    useEffect(() => {
        if (applied && !document.hidden) client.read(room, applied);
    }, [room, applied]);
    // Programs and earlier releases send plain messages to forums.
    const plain = messages.findLast((message) => !message.thread && !message.deleted);
    const options = (["all", "open", "solved"] as const).map((value) => ({ value, label: text(`forum.${value}`) }));
    return (
        <div className={css.forum}>
            <div className={lists.bar}>
                <Segments label={text("threads.which")} value={filter} options={options} onChange={setFilter} />
                <TagChoices
                    label={text("forum.tags")}
                    tags={forum?.tags ?? []}
                    chosen={tag ? [tag] : []}
                    onChange={(chosen) => setTag(chosen.at(-1))}
                />
                <div className={css.end}>
                    {plain && (
                        <Button kind="quiet" onClick={() => navigate(routes.message(room, plain.seq))}>
                            {text("forum.messages")}
                        </Button>
                    )}
                    {forum && !forum.archived && may("send") && may("createThread") && (
                        <Button kind="primary" onClick={() => setPosting(true)}>
                            {text("forum.newPost")}
                        </Button>
                    )}
                </div>
            </div>
            <CardList list={list} none={text("forum.none")}>
                {(thread) => <ThreadCard key={thread.room.id} thread={thread} />}
            </CardList>
            {isPosting && forum && <NewPostDialog forum={forum} onClose={() => setPosting(false)} />}
        </div>
    );
}
