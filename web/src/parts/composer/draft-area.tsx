import type { RoomId } from "@hubbub/sdk";
import type { KeyboardEvent, ReactNode, RefObject } from "react";
import { client, useValue } from "@/lib/client.ts";
import { takeReply } from "@/lib/reply.ts";
import { isSendKey } from "@/lib/temp-field.ts";
import { sendText } from "./send.ts";
import { TextArea } from "./text-area.tsx";

interface DraftAreaProps {
    room: RoomId;
    label: string;
    area: RefObject<HTMLTextAreaElement | null>;
    children: ReactNode;
}

/** The composer's textarea. It edits the room's draft, and sends on Enter even without the tools. */
export function DraftArea({ room, label, ...rest }: DraftAreaProps) {
    // The tools listen in the capture phase, so this sees Enter only until they have loaded.
    const sendOnEnter = (event: KeyboardEvent<HTMLTextAreaElement>) => {
        const area = event.currentTarget;
        const { value } = area;
        // Safari reports the Enter that ends a composition by its key code alone.
        if (!isSendKey(event.nativeEvent) || event.keyCode === 229 || event.altKey) return;
        // In an unclosed code block, Enter starts a new line.
        if (value.split(/^(?:```|~~~)[^`\n]*$/m).length % 2 === 0) return;
        event.preventDefault();
        if (!value.trim() || [...value].length > client.state.connection.get().limits.text_chars) return;
        area.value = "";
        client.drafts.set(room, "");
        sendText(room, value, takeReply(room));
    };
    return (
        <TextArea
            {...rest}
            value={useValue(client.drafts.of(room))}
            aria-label={label}
            placeholder={label}
            onInput={(event) => {
                client.drafts.set(room, event.currentTarget.value);
                client.people.type(room);
            }}
            onKeyDown={sendOnEnter}
        />
    );
}
