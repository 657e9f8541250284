import type { ListedThread, Room, RoomId } from "@hubbub/sdk";
import { MessagesSquare, SquarePen } from "lucide-react";
import { type KeyboardEvent, useEffect, useRef, useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { client, useMe, useTimeline } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { CardList } from "@/parts/lists/card-list.tsx";
import { TagChoices } from "@/parts/lists/tag-choices.tsx";
import { ThreadCard } from "@/parts/lists/thread-card.tsx";
import { Button } from "@/ui/button.tsx";
import { Segments } from "@/ui/segments.tsx";
import { Empty } from "@/ui/states.tsx";
import css from "./forum.module.css";
import { useThreads } from "./use-threads.ts";

const FILTERS = { all: {}, open: { solved: false }, solved: { solved: true } };

interface ForumProps {
    room: RoomId;
    details: Room | undefined;
    /** The post that is shown, or "new" while one is written. */
    open: string | undefined;
}

/** A forum's posts, by activity. */
export function Forum({ room, details, open }: ForumProps) {
    const [filter, setFilter] = useState<keyof typeof FILTERS>("all");
    const [tag, setTag] = useState<string>();
    const list = useThreads(room, { ...FILTERS[filter], ...(tag && { tag }) });
    const [may, { applied, messages }] = [usePermissions({ room }), useTimeline(room)];
    const isNew = useNewPosts(room, open);
    useEffect(() => {
        if (applied && !document.hidden) client.read(room, applied);
    }, [room, applied]);

    const box = useRef<HTMLElement>(null);
    const previous = useRef(open);
    useEffect(() => {
        const left = previous.current;
        previous.current = open;
        if (!left || left === open) return;
        const asRead = (post: ListedThread) => (post.room.id === left ? { ...post, new_replies: 0 } : post);
        // A post counts as read only if the reader got to its end.
        if (client.timelines.get(left).following) list.change((page) => ({ ...page, items: page.items.map(asRead) }));
        if (open || document.activeElement !== document.body) return;
        box.current
            ?.querySelector<HTMLElement>(left === "new" ? `.${css.write}` : `[data-thread-card="${CSS.escape(left)}"]`)
            ?.focus();
    }, [open]);

    // Programs and earlier releases send plain messages to forums.
    const plain = messages.findLast((message) => !message.thread && !message.deleted);
    const options = (["all", "open", "solved"] as const).map((value) => ({ value, label: text(`forum.${value}`) }));
    const mayPost = details && !details.archived && may("send") && may("createThread");
    const write = () => open !== "new" && navigate(routes.pane(room, "new"));
    const showAll = () => {
        setFilter("all");
        setTag(undefined);
    };
    const none =
        tag || filter !== "all" ? (
            <Empty title={text("forum.noMatch")}>
                <Button onClick={showAll}>{text("forum.showAll")}</Button>
            </Empty>
        ) : (
            <div className={css.empty}>
                <span>
                    <MessagesSquare size={28} />
                </span>
                <h2>{text("forum.none")}</h2>
                <p>{text(mayPost ? "forum.noneHint" : "forum.noneReadOnly")}</p>
                {mayPost && !open && (
                    <Button kind="primary" onClick={write}>
                        {text("forum.first")}
                    </Button>
                )}
            </div>
        );
    return (
        <section
            ref={box}
            className={css.forum}
            data-region="messages"
            aria-label={text("forum.posts")}
            onKeyDown={moveBetweenCards}
        >
            <div className={css.bar}>
                <Segments label={text("threads.which")} value={filter} options={options} onChange={setFilter} />
                <div className={css.filters}>
                    <TagChoices
                        label={text("forum.byTag")}
                        tags={details?.tags ?? []}
                        chosen={tag ? [tag] : []}
                        onChange={(chosen) => setTag(chosen.at(-1))}
                    />
                    {plain && (
                        <Button kind="quiet" onClick={() => navigate(routes.message(room, plain.seq))}>
                            {text("forum.messages")}
                        </Button>
                    )}
                </div>
                {mayPost && (
                    <Button kind="primary" className={css.write} aria-label={text("forum.newPost")} onClick={write}>
                        <SquarePen size={16} />
                        <span>{text("forum.newPost")}</span>
                    </Button>
                )}
            </div>
            <CardList list={list} none={none}>
                {(post) => (
                    <ThreadCard key={post.room.id} thread={post} isOpen={post.room.id === open} isNew={isNew(post)} />
                )}
            </CardList>
        </section>
    );
}

/** A post is new if somebody else has written it since the reader's last visit to the forum, until it is opened. */
function useNewPosts(forum: RoomId, open: string | undefined): (post: ListedThread) => boolean {
    const me = useMe()?.id;
    const [lastRead] = useState(() => client.state.rooms.get().get(forum)?.read ?? 0);
    const [opened] = useState(() => new Set<string>());
    if (open) opened.add(open);
    return ({ room, message, read }) => {
        if (!message || message.by === me || message.imported || message.moved) return false;
        return message.seq > lastRead && !read && !opened.has(room.id);
    };
}

function moveBetweenCards(event: KeyboardEvent<HTMLElement>): void {
    const cards = [...event.currentTarget.querySelectorAll<HTMLElement>("[data-thread-card]")];
    const at = cards.indexOf(event.target as HTMLElement);
    const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: cards.length - 1 }[event.key];
    if (at < 0 || to === undefined || event.altKey) return;
    event.preventDefault();
    cards[to]?.focus();
}
