import {
    followThread,
    type Message,
    type Room,
    type RoomId,
    readFollowing,
    type UpdateRoom,
    updateRoom,
} from "@hubbub/sdk";
import { BellPlus, BellRing, Ellipsis } from "lucide-react";
import { client } from "@/lib/client.ts";
import { changes, useReload } from "@/lib/on-change.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { type Loaded, useLoaded } from "@/lib/use-loaded.ts";
import { levelItems } from "@/parts/room/level-items.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { attempt } from "@/ui/attempt.ts";
import { IconButton } from "@/ui/button.tsx";
import { Menu, type MenuItem } from "@/ui/menu.tsx";
import { openedTool } from "./actions.ts";
import { mayMove } from "./selection.ts";

interface ThreadActionsProps {
    thread: RoomId;
    details: Loaded<Room>;
    /** The message that the thread began with. */
    first: Message | null | undefined;
    /** It is a forum post whose tags the reader may change. */
    mayTag?: boolean;
}

/** Stands for a thread's first message after retention has removed it, so that the thread can still be moved. */
function expiredFirst({ id, parent, name, first_by = "", created_at }: Room): Message | null {
    if (!parent) return null;
    return {
        ...parent,
        ts: created_at,
        by: first_by,
        key: null,
        text: "",
        edited_at: null,
        deleted: true,
        reply_to: null,
        files: [],
        mentions: { users: [], roles: [], everyone: false },
        reactions: [],
        thread: { room: id, title: name, replies: 0, last_ts: null },
        pinned: false,
    };
}

/** The buttons in a thread's header: following it, and its menu. */
export function ThreadActions({ thread, details, first, mayTag = false }: ThreadActionsProps) {
    const follow = useLoaded(thread, () => readFollowing(client.api, thread));
    useReload(changes("threads"), follow.reload);
    const { value: room, change } = details;
    const mayManage = usePermissions({ room: thread })("manageThreads");
    const isFollowing = follow.value?.following ?? false;
    const toggle = () =>
        attempt(
            followThread(client.api, thread, !isFollowing).then(() =>
                follow.change(() => ({ following: !isFollowing })),
            ),
        );
    const update = (request: UpdateRoom) => () =>
        attempt(updateRoom(client.api, thread, request).then((changed) => change(() => changed)));
    const items = (): (MenuItem | null)[] => {
        const root = first === null && room ? expiredFirst(room) : first;
        const actions = room
            ? [
                  mayTag && {
                      label: text("threads.editTags"),
                      run: () => openDialog({ kind: "post-tags", room: thread }),
                  },
                  mayManage && {
                      label: text(room.locked ? "threads.unlock" : "threads.lock"),
                      run: update({ locked: !room.locked }),
                  },
                  mayManage && {
                      label: text(room.archived ? "threads.unarchive" : "threads.archive"),
                      run: update({ archived: !room.archived }),
                  },
                  !!root &&
                      mayMove(root) && {
                          label: text("move.open"),
                          run: () => openedTool.set({ kind: "move", room: root.room, seq: root.seq, selected: [root] }),
                      },
              ].filter((item) => item !== false)
            : [];
        return [...actions, ...(actions.length ? [null] : []), ...levelItems(thread)];
    };
    return (
        <>
            <IconButton
                label={text("threads.follow")}
                icon={isFollowing ? <BellRing size={18} /> : <BellPlus size={18} />}
                pressed={isFollowing}
                onClick={toggle}
            />
            <Menu
                label={text("threads.menu")}
                items={items}
                trigger={(props) => (
                    <IconButton label={text("threads.menu")} icon={<Ellipsis size={18} />} {...props} />
                )}
            />
        </>
    );
}
