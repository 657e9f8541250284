/** The parts of a message list that load together, right after the first paint. */

export { Announcer } from "./announcer.tsx";
export { BlockedNote } from "./blocked-note.tsx";
export { DayPill } from "./day-pill.tsx";
export { followMove } from "./follow-move.ts";
export { ForwardedFrom } from "./forwarded-from.tsx";
export { LastReply } from "./last-reply.tsx";
export { LinkPreviews } from "./link-previews.tsx";
export { MovedFrom } from "./moved-from.tsx";
export { RoomNotices } from "./notices.tsx";
export { OutgoingNote } from "./outgoing-note.tsx";
export { PresentPill, UnreadPill } from "./pills.tsx";
export { SelectBox } from "./select-box.tsx";
export { TypingText } from "./typing-text.tsx";
export { whoReacted } from "./who-reacted.ts";
