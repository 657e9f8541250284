/** The toolbar, menus and dialogs of messages. Loaded when a message is first hovered or focused. */

import type { RoomId } from "@hubbub/sdk";
import { lazy, Suspense, useContext } from "react";
import { createPortal } from "react-dom";
import { client, useValue } from "@/lib/client.ts";
import { jumpTo } from "@/lib/jump.ts";
import type { Store } from "@/lib/store.ts";
import { text } from "@/lib/text/text.ts";
import { Floating } from "@/ui/floating.tsx";
import { Loading } from "@/ui/states.tsx";
import { openedTool, react } from "./actions.ts";
import { Calendar } from "./calendar.tsx";
import { DeleteDialog } from "./delete-dialog.tsx";
import { EditsDialog } from "./edits-dialog.tsx";
import { timeOfEntry } from "./entries.ts";
import { MessageMenu } from "./message-menu.tsx";
import { MoveDialog } from "./move-dialog.tsx";
import { OpenPost } from "./open-post.ts";
import { ReactionsDialog } from "./reactions-dialog.tsx";
import { Toolbar } from "./toolbar.tsx";
import { useMessage } from "./use-message.ts";

const EmojiPicker = lazy(() => import("@/parts/emoji/emoji-picker.tsx"));

const close = () => openedTool.set(null);

export default function Tools({ room, active }: { room: RoomId; active: Store<HTMLElement | null> }) {
    const tool = useValue(openedTool);
    // The question of a post is a message of its forum, which has no list of its own.
    const forum = useContext(OpenPost)?.forum;
    return (
        <>
            <Toolbar list={room} active={active} />
            {/* Outside the list, which a phone does not draw while a pane is open. */}
            {tool && (tool.room === room || tool.room === forum) && createPortal(<Opened />, document.body)}
        </>
    );
}

function Opened() {
    const tool = useValue(openedTool);
    const message = useMessage(tool?.room ?? "", tool?.seq ?? 0) ?? (tool?.kind === "move" && tool.selected?.[0]);
    if (!tool || !message) return null;
    const { room, seq } = message;
    switch (tool.kind) {
        case "menu":
            return <MessageMenu message={message} list={tool.list} at={tool.at} onClose={close} />;
        case "emoji":
            return (
                <Floating at={tool.at} role="dialog" label={text("messages.react")} onClose={close}>
                    <Suspense fallback={<Loading />}>
                        <EmojiPicker
                            onPick={(emoji) => {
                                close();
                                react(room, seq, emoji);
                            }}
                            onClose={close}
                        />
                    </Suspense>
                </Floating>
            );
        case "calendar":
            return (
                <Floating at={tool.at} role="dialog" label={text("messages.goToDate")} onClose={close}>
                    <Calendar
                        shown={new Date(timeOfEntry(message))}
                        onPick={async (day) => {
                            const found = await client.timelines.loadDate(room, day);
                            close();
                            if (found !== null) jumpTo(room, found, "start");
                        }}
                    />
                </Floating>
            );
        case "delete":
            return <DeleteDialog message={message} selected={tool.selected} onClose={close} />;
        case "move":
            return <MoveDialog message={message} selected={tool.selected} onClose={close} />;
        case "edits":
            return <EditsDialog message={message} onClose={close} />;
        case "reactions":
            return <ReactionsDialog message={message} onClose={close} />;
    }
}
