/** Search results, grouped by room and day, with infinite scrolling. */

import type { SearchedThread, SearchHit } from "@hubbub/sdk";
import { MessagesSquare } from "lucide-react";
import {
    type KeyboardEvent,
    type ReactNode,
    type RefObject,
    useCallback,
    useEffect,
    useLayoutEffect,
    useRef,
    useState,
} from "react";
import { Virtualizer, type VirtualizerHandle } from "virtua";
import { useLocation } from "wouter";
import { client, SourceRoom, useCommunities } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { numberOf, shortDayLabel } from "@/lib/format.ts";
import { jumpTo } from "@/lib/jump.ts";
import { LiveText } from "@/lib/live-text.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useHeight } from "@/lib/use-height.ts";
import { excerptOf } from "@/parts/markdown/excerpt.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { Button } from "@/ui/button.tsx";
import { iconOf } from "./filter-label.tsx";
import { Hit } from "./hit.tsx";
import css from "./result-list.module.css";
import { isContinued, keyOf, type Results } from "./results.ts";
import type { Search } from "./search.ts";
import { useIsNarrow } from "./use-is-narrow.ts";

/** More is loaded before the end comes into view. */
const AHEAD_PX = 600;
/** The estimated height of an unrendered result. */
const HIT_PX = 76;
/** Results drawn beyond those in view. */
const BUFFER_PX = 400;
const FRAMES_MAX = 20;

interface ResultListProps {
    search: Search;
    results: Results;
    /** The URL of a result that is shown beside the list. */
    pathOf: (hit: SearchHit, thread: SearchedThread | undefined) => string;
    /** The result that is shown now, by its key. */
    shown: string | null;
    /** These are the previous search's results, shown while the new ones load. */
    isOld: boolean;
    /** Returns the focus to the search field. */
    onLeave: () => void;
    /** Content above the results, which scrolls with them. */
    children: ReactNode;
}

export function ResultList({ search, results, pathOf, shown, isOld, onLeave, children }: ResultListProps) {
    const scroller = useRef<HTMLDivElement>(null);
    const above = useRef<HTMLDivElement>(null);
    const list = useRef<VirtualizerHandle>(null);
    const { hits, threads, next, total } = results;
    const { place } = search;
    const [heights] = useState(place.heights);
    /** The focused result stays rendered off screen. */
    const [focused, setFocused] = useState("");
    const focusedAt = focused ? hits.findIndex((hit) => keyOf(hit) === focused) : -1;
    const isNarrow = useIsNarrow();

    const focus = useCallback((key: string) => {
        let tries = 0;
        const enter = () => {
            const hit = scroller.current?.querySelector<HTMLElement>(`[data-hit="${key}"]`);
            hit?.focus({ preventScroll: true });
            // A distant result renders a few frames later.
            if (!hit && tries++ < FRAMES_MAX) requestAnimationFrame(enter);
        };
        enter();
    }, []);
    const goTo = (index: number) => {
        const hit = hits[Math.min(index, hits.length - 1)];
        if (!hit) return;
        if (index > 0) list.current?.scrollToIndex(hits.indexOf(hit), { align: "nearest" });
        else scroller.current?.scrollTo(0, 0);
        focus(keyOf(hit));
    };

    // Opening a result in another room remounts the list, so restore its scroll position and focus.
    useLayoutEffect(() => {
        if (scroller.current) scroller.current.scrollTop = place.top;
        if (place.opened && (place.isOpening || document.activeElement === document.body)) focus(place.opened);
    }, [place, focus]);
    useEffect(() => {
        // Opening is complete once that result is shown.
        if (shown === place.opened) place.isOpening = false;
    }, [place, shown]);

    const measured = () => {
        if (list.current) place.heights = { count: hits.length, cache: list.current.cache };
    };
    /** The thread that a result is in, or the forum post that it begins. */
    const threadOf = (hit: SearchHit): SearchedThread | undefined =>
        client.state.rooms.get().get(hit.room)?.kind === "forum"
            ? [...threads.values()].find(({ parent }) => keyOf(parent) === keyOf(hit))
            : threads.get(hit.room);
    const hasHeading = (hit: SearchHit, before: SearchHit | undefined) =>
        !before || !isContinued(before, hit) || threadOf(before) !== threadOf(hit);
    const urlOf = (hit: SearchHit): string => {
        const thread = threads.get(hit.room);
        if (!isNarrow) return pathOf(hit, thread);
        return thread ? routes.thread(thread.parent.room, hit.room, hit.seq) : routes.message(hit.room, hit.seq);
    };
    const open = (hit: SearchHit, event: { preventDefault: () => void }) => {
        measured();
        place.opened = keyOf(hit);
        place.isOpening = shown !== keyOf(hit);
        if (place.isOpening) return;
        // The URL would not change, so scroll back to the message explicitly.
        event.preventDefault();
        jumpTo(hit.room, hit.seq);
    };
    const newestOpen = useRef(open);
    newestOpen.current = open;
    const onOpen = useCallback<typeof open>((hit, event) => newestOpen.current(hit, event), []);

    const onKeyDown = (event: KeyboardEvent<HTMLElement>) => {
        if (event.altKey || event.ctrlKey || event.metaKey || focusedAt < 0) return;
        if (event.key === "ArrowDown") goTo(focusedAt + 1);
        else if (event.key === "ArrowUp" && focusedAt === 0) onLeave();
        else if (event.key === "ArrowUp") goTo(focusedAt - 1);
        else if (event.key === "Home") goTo(0);
        else if (event.key === "End") goTo(hits.length - 1);
        else return;
        event.preventDefault();
    };
    return (
        // biome-ignore lint/a11y/noStaticElementInteractions: keys of the results in it
        <div
            ref={scroller}
            className={css.scroller}
            data-results
            data-old={isOld || undefined}
            onKeyDown={onKeyDown}
            onFocus={({ target }) => setFocused(target.closest<HTMLElement>("[data-row]")?.dataset.row ?? "")}
            onScroll={({ currentTarget }) => {
                place.top = currentTarget.scrollTop;
            }}
        >
            <div ref={above}>{children}</div>
            <Virtualizer
                ref={list}
                as="ul"
                item="li"
                data={hits}
                itemSize={HIT_PX}
                bufferSize={BUFFER_PX}
                startMargin={useHeight(above)}
                keepMounted={focusedAt >= 0 ? [focusedAt] : []}
                onScrollEnd={measured}
                {...(heights?.count === hits.length && { cache: heights.cache })}
            >
                {(hit, index) => (
                    <div key={keyOf(hit)} className={css.row} data-row={keyOf(hit)}>
                        {hasHeading(hit, hits[index - 1]) && <Heading hit={hit} thread={threadOf(hit)} />}
                        <SourceRoom value={threads.get(hit.room)?.parent.room ?? hit.room}>
                            <Hit
                                hit={hit}
                                path={urlOf(hit)}
                                isShown={shown === keyOf(hit)}
                                unfolded={place.unfolded}
                                onOpen={onOpen}
                            />
                        </SourceRoom>
                    </div>
                )}
            </Virtualizer>
            {next ? (
                <More search={search} scroller={scroller} count={hits.length} />
            ) : (
                hits.length < total && <p className={css.end}>{text("search.end", { count: numberOf(hits.length) })}</p>
            )}
        </div>
    );
}

/** The room and day of a group of results. */
function Heading({ hit, thread }: { hit: SearchHit; thread: SearchedThread | undefined }) {
    const room = useRoomMetadata(thread?.parent.room ?? hit.room);
    const communities = useCommunities();
    const [path] = useLocation();
    const open = useRoomMetadata(path.split("/")[2] ?? "")?.community;
    const isElsewhere = communities.size > 1 && room?.community !== open;
    const community = isElsewhere ? communities.get(room?.community ?? "")?.name : undefined;
    const name = nameOfRoom(room);
    return (
        <h3 className={css.heading}>
            <span className={css.icon} aria-hidden="true">
                {thread ? <MessagesSquare size={16} /> : iconOf("in", hit.room)}
            </span>
            <bdi>{excerptOf(thread?.title ?? "") || name}</bdi>
            {[thread?.title && name, community].filter(Boolean).map((place) => (
                <small key={place}>{place}</small>
            ))}
            <time dateTime={hit.ts}>
                <LiveText words={() => shortDayLabel(hit.ts)} />
            </time>
        </h3>
    );
}

interface MoreProps {
    search: Search;
    scroller: RefObject<HTMLElement | null>;
    count: number;
}

/** Loads the next page when it nears the viewport. */
function More({ search, scroller, count }: MoreProps) {
    const mark = useRef<HTMLDivElement>(null);
    const { refusal } = search.state.get();
    const hasFailed = refusal !== null;
    // It may still be near the viewport after a page loads.
    useEffect(() => {
        if (!mark.current || hasFailed) return;
        const observer = new IntersectionObserver(([entry]) => entry?.isIntersecting && void search.more(), {
            root: scroller.current,
            rootMargin: `${AHEAD_PX}px`,
        });
        observer.observe(mark.current);
        return () => observer.disconnect();
    }, [search, scroller, count, hasFailed]);
    return (
        <div ref={mark} className={css.end}>
            {refusal ? (
                <>
                    <p role="alert">{errorMessage(refusal)}</p>
                    <Button onClick={() => void search.more()}>{text("common.retry")}</Button>
                </>
            ) : (
                text("common.loading")
            )}
        </div>
    );
}
