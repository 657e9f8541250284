/** The English texts that the first script needs to show a room. All others belong in `en.ts`. */

export const coreEnglish = {
    "common.retry": "Try again",
    "common.loading": "Loading…",
    "common.someone": "Someone",

    "composer.placeholder": "Message {room}",
    "composer.label": "Write a message",
    "composer.thread": "Reply in the thread",
    "composer.archived": "This room is archived and read-only.",
    "composer.noPermission": "You do not have permission to send messages here.",

    "markdown.role": "@role",
    "markdown.unknownRoom": "unknown room",
    "markdown.showSpoiler": "Spoiler: show",
    "markdown.done": "Done:",
    "markdown.toDo": "To do:",

    "messages.label": "Messages in {room}",
    "messages.empty": "No messages yet. Say hello.",
    "messages.beginning": "This is where {room} begins.",
    "messages.beginningDirect": "This is where your conversation with {room} begins.",
    "messages.today": "Today",
    "messages.yesterday": "Yesterday",
    "messages.new": "New",
    "messages.goToDate": "Go to a date",
    "messages.edited": "(edited)",
    "messages.deleted": "This message was deleted.",
    "messages.fileRemoved": "A file was removed.",
    "messages.pinned": "Pinned",
    "messages.answerTo": "Reply to",
    "messages.quoteGone": "The original message is unavailable.",
    "messages.replies": "{count|one:# reply|other:# replies}",
    "messages.reactions": "Reactions",
    "messages.reacted": "{emoji}: {count|one:# person|other:# people}",
    "messages.people": "{count|one:# person|other:# people}",
    "messages.react": "Add a reaction",
    "messages.threadTitle": "Thread",
    "messages.edit": "Edit",

    "people.imported": "imported",

    "rooms.rooms": "Rooms",
    "rooms.conversation": "Conversation",
    "rooms.unread": "unread",
    "rooms.mentions": "{count|one:# mention|other:# mentions}",

    "rooms.jump": "Jump to…",
    "rooms.newRoomIn": "New room in {category}",
    "rooms.favourites": "Favourites",
    "rooms.draft": "draft",
    "rooms.muted": "muted",
    "rooms.back": "Back to the list",

    "shell.skip": "Skip to message box",
    "shell.reload": "Reload",
    "shell.failed": "Something went wrong. Reload the page.",
    "shell.missing": "This part of the page could not be loaded. Check your connection, then reload.",
    "shell.goHome": "Go to your rooms",

    "status.online": "Online",
    "status.idle": "Away",
    "status.dnd": "Do not disturb",
    "status.invisible": "Invisible",
    "status.offline": "Offline",

    "error.offline": "The server cannot be reached. Check your connection, then try again.",
    "error.rateLimited": "Too many requests. Try again in {seconds|one:# second|other:# seconds}.",
    "error.automod": "This community's rule “{rule}” does not allow this text.",
    "error.automodOf": "The rule “{rule}” of {name} does not allow this text.",
    "error.busy": "The server is busy. Try again in a moment.",
    "error.internal": "Something went wrong on the server. Try again, or contact its administrator.",
    "error.signedOut": "You were signed out. Sign in again.",
} as const;

export type CoreKey = keyof typeof coreEnglish;
