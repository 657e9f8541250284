import type { RoomId } from "@hubbub/sdk";
import { useState } from "react";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { CardList } from "@/parts/lists/card-list.tsx";
import css from "@/parts/lists/lists.module.css";
import { ThreadCard } from "@/parts/lists/thread-card.tsx";
import { useRoomName } from "@/parts/room/room-name.ts";
import { Pane } from "@/ui/pane.tsx";
import { Segments } from "@/ui/segments.tsx";
import { useThreads } from "./use-threads.ts";

/** A room's threads, active or archived. */
export default function ThreadsPane({ room }: { room: RoomId }) {
    const [tab, setTab] = useState<"active" | "archived">("active");
    const list = useThreads(room, { archived: tab === "archived" });
    const options = (["active", "archived"] as const).map((value) => ({ value, label: text(`threads.${value}`) }));
    return (
        <Pane title={text("rooms.threads")} note={useRoomName(room)} back={routes.room(room)}>
            <div className={css.bar}>
                <Segments label={text("threads.which")} value={tab} options={options} onChange={setTab} />
            </div>
            <CardList list={list} none={text("threads.none")}>
                {(thread) => <ThreadCard key={thread.room.id} thread={thread} />}
            </CardList>
        </Pane>
    );
}
