import type { CommunityId, RoomEntry, RoomId } from "@hubbub/sdk";
import { GripVertical, Pencil, Settings } from "lucide-react";
import { Fragment, type PointerEvent, useEffect, useId, useLayoutEffect, useRef, useState } from "react";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { RoomIcon } from "@/parts/room/room-icon.tsx";
import { IconButton } from "@/ui/button.tsx";
import { Badge } from "@/ui/panel.tsx";
import { isSameOrder, movedTo, type Placed, stepped } from "./room-order.ts";
import css from "./room-order-list.module.css";
import { useRoomOrder } from "./use-room-order.ts";

interface RoomOrderProps {
    community: CommunityId;
    rooms: readonly RoomEntry[];
    onRename: (category: string) => void;
}

/** Rooms under their categories, to be moved by dragging their handles or by arrow keys on them. */
export function RoomOrder({ community, rooms, onRename }: RoomOrderProps) {
    const { order, arrange, cancel } = useRoomOrder(community, rooms);
    const list = useRef<HTMLUListElement>(null);
    const help = useId();
    const [announcement, announce] = useState("");
    const focused = useRef<RoomId | null>(null);

    // Restores the focus, which a row loses when it moves in the DOM.
    useLayoutEffect(() => {
        if (!focused.current) return;
        list.current?.querySelector<HTMLElement>(`[data-handle="${focused.current}"]`)?.focus();
        focused.current = null;
    });

    const say = (next: readonly Placed[], id: RoomId) => {
        const at = next.findIndex((room) => room.id === id);
        const category = next[at]?.category || text("community.noCategory");
        const room = rooms.find((one) => one.id === id)?.name ?? "";
        announce(text("community.moved", { room, at: at + 1, all: next.length, category }));
    };
    const step = (id: RoomId, by: 1 | -1) => {
        const next = stepped(order, id, by);
        focused.current = id;
        arrange(next, id);
        say(next, id);
    };
    const drag = useDrag(list, order, arrange, cancel);

    return (
        <>
            <ul ref={list} className={css.list}>
                {order.map((placed, at) => {
                    const room = rooms.find(({ id }) => id === placed.id);
                    const isFirst = placed.category !== (order[at - 1]?.category ?? "");
                    if (!room) return null;
                    return (
                        <Fragment key={placed.id}>
                            {isFirst && (
                                <li className={css.category}>
                                    {placed.category}
                                    <IconButton
                                        label={text("community.renameCategory", { category: placed.category })}
                                        icon={<Pencil size={14} />}
                                        onClick={() => onRename(placed.category)}
                                    />
                                </li>
                            )}
                            <li
                                className={css.room}
                                data-room={room.id}
                                data-dragged={drag.dragged === room.id || undefined}
                            >
                                <button
                                    type="button"
                                    className={css.handle}
                                    data-handle={room.id}
                                    aria-label={text("community.move", { room: room.name })}
                                    aria-describedby={help}
                                    onPointerDown={(event) => drag.begin(event, room.id)}
                                    onKeyDown={(event) => {
                                        if (event.key !== "ArrowUp" && event.key !== "ArrowDown") return;
                                        event.preventDefault();
                                        step(room.id, event.key === "ArrowUp" ? -1 : 1);
                                    }}
                                >
                                    <GripVertical size={16} />
                                </button>
                                <RoomIcon room={room} />
                                <div className={css.words}>
                                    <b>{room.name}</b>
                                    {room.topic && <span>{room.topic}</span>}
                                </div>
                                {room.private && <Badge>{text("community.private")}</Badge>}
                                <IconButton
                                    label={text("community.editRoom", { room: room.name })}
                                    icon={<Settings size={16} />}
                                    onClick={() => openDialog({ kind: "room-settings", room: room.id })}
                                />
                            </li>
                        </Fragment>
                    );
                })}
            </ul>
            <p id={help} hidden>
                {text("community.moveHelp")}
            </p>
            <p className="visually-hidden" role="status">
                {announcement}
            </p>
        </>
    );
}

/** Dragging by mouse, pen or touch. Rows reorder during the drag, and Escape cancels it. */
function useDrag(
    list: { current: HTMLElement | null },
    order: readonly Placed[],
    arrange: (order: readonly Placed[], moved: RoomId, isSaved?: boolean) => void,
    cancel: () => void,
) {
    const [dragged, setDragged] = useState<RoomId | null>(null);
    const now = useRef({ order, arrange, cancel });
    now.current = { order, arrange, cancel };

    useEffect(() => {
        if (!dragged) return;
        const move = (event: globalThis.PointerEvent) => {
            const { order, arrange } = now.current;
            const rows = [...(list.current?.querySelectorAll<HTMLElement>("[data-room]") ?? [])];
            const others = rows.filter((row) => row.dataset.room !== dragged);
            const to = others.filter((row) => middleOf(row) < event.clientY).length;
            // Dropping below a category's last row still targets that category.
            const beside = others[to - 1] ?? others[to];
            const category = order.find(({ id }) => id === beside?.dataset.room)?.category ?? "";
            const next = movedTo(order, dragged, to, to === 0 ? "" : category);
            if (!isSameOrder(next, order)) arrange(next, dragged, false);
        };
        const end = () => {
            now.current.arrange(now.current.order, dragged);
            setDragged(null);
        };
        const stop = (event: KeyboardEvent) => {
            if (event.key !== "Escape") return;
            now.current.cancel();
            setDragged(null);
        };
        addEventListener("pointermove", move);
        addEventListener("pointerup", end);
        addEventListener("pointercancel", end);
        addEventListener("keydown", stop);
        return () => {
            removeEventListener("pointermove", move);
            removeEventListener("pointerup", end);
            removeEventListener("pointercancel", end);
            removeEventListener("keydown", stop);
        };
    }, [dragged, list]);

    return {
        dragged,
        begin: (event: PointerEvent, id: RoomId) => {
            if (event.button === 0) setDragged(id);
        },
    };
}

function middleOf(row: HTMLElement): number {
    const { top, height } = row.getBoundingClientRect();
    return top + height / 2;
}
