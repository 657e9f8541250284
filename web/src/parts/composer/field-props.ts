import type { RoomId } from "@hubbub/sdk";
import type { RefObject } from "react";
import type { Writing } from "./use-writing.ts";

/** The props that the Markdown tools and the rich text field share. */
export interface FieldProps {
    writing: Writing;
    room: RoomId;
    /** The Markdown textarea; null once rich text has replaced it. */
    area: RefObject<HTMLTextAreaElement | null>;
    /** Enter was pressed to send. */
    onSubmit: () => void;
    /** Sees each key first, unless the suggestion list uses it. */
    onKeyDown: (event: KeyboardEvent) => void;
}
