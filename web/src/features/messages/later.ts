/** What a list of messages needs after its first look: one file, so that it is there before anybody asks for it. */

import { messageTools } from "@/lib/text/en/message-tools.ts";
import { learnWords } from "@/lib/text/text.ts";

learnWords(messageTools);

export { Announcer } from "./announcer.tsx";
export { DayPill } from "./day-pill.tsx";
export { LastReply } from "./last-reply.tsx";
export { RoomNotices } from "./notices.tsx";
export { OutgoingNote } from "./outgoing-note.tsx";
export { PresentPill, UnreadPill } from "./pills.tsx";
export { startThread } from "./start-thread.ts";
export { TypingWords } from "./typing-words.tsx";
export { whoReacted } from "./who-reacted.ts";
