/** Other ways to send: as a poll, later, or also to a thread's room. */

import type { RoomId } from "@hubbub/sdk";
import { ChartNoAxesColumn, CirclePlus, Clock } from "lucide-react";
import { usePermissions } from "@/lib/permissions.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { useRoomDetails } from "@/parts/room/use-room-details.ts";
import { IconButton } from "@/ui/button.tsx";
import { Menu } from "@/ui/menu.tsx";
import css from "./send-options.module.css";

export function MoreMenu({ room, written }: { room: RoomId; written: () => string }) {
    const [may, isDirect] = [usePermissions({ room }), useRoomMetadata(room)?.community === null];
    const poll = {
        label: text("polls.new"),
        icon: <ChartNoAxesColumn size={16} />,
        run: () => openDialog({ kind: "new-poll", room }),
    };
    const later = {
        label: text("scheduled.title"),
        icon: <Clock size={16} />,
        run: () => openDialog({ kind: "schedule", room, text: written() }),
    };
    return (
        <Menu
            label={text("composer.more")}
            items={isDirect || may("createPoll") ? [poll, later] : [later]}
            trigger={(props) => <IconButton label={text("composer.more")} icon={<CirclePlus size={18} />} {...props} />}
        />
    );
}

interface AlsoToRoomProps {
    thread: RoomId;
    checked: boolean;
    onChange: (checked: boolean) => void;
}

/** Renders nothing outside threads, or where the server would refuse the copy. */
export function AlsoToRoom(props: AlsoToRoomProps) {
    // Most threads are not in the room list.
    const kind = useRoomMetadata(props.thread)?.kind ?? "thread";
    return kind === "thread" ? <AlsoToParent {...props} /> : null;
}

function AlsoToParent({ thread, checked, onChange }: AlsoToRoomProps) {
    const id = useRoomDetails(thread).value?.parent?.room ?? "";
    const [room, may] = [useRoomMetadata(id), usePermissions({ room: id })];
    if (!room || room.kind === "forum" || !may("send") || (room.slowModeS && !may("bypassSlowMode"))) return null;
    return (
        <label className={css.also}>
            <input type="checkbox" checked={checked} onChange={() => onChange(!checked)} />
            {text("composer.alsoToRoom", { room: nameOfRoom(room) })}
        </label>
    );
}
