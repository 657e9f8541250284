/** All keyboard shortcuts, for the help lists. */

import type { Key } from "@/lib/text/text.ts";
import { FORMATS, shortcutOf } from "@/parts/composer/formats.ts";

const isMac = /Mac|iPhone|iPad/.test(navigator.userAgent);
const [COMMAND, ALT] = isMac ? ["⌘", "⌥"] : ["Ctrl", "Alt"];

interface ShortcutGroup {
    readonly title: Key;
    /** Each action with its shortcuts. The keys of one combination are separated by spaces. */
    readonly keys: readonly (readonly [Key, readonly string[]])[];
}

export const SHORTCUTS: readonly ShortcutGroup[] = [
    {
        title: "help.everywhere",
        keys: [
            ["help.switcher", [`${COMMAND} K`]],
            ["help.search", [`${COMMAND} F`]],
            ["help.next", [`${ALT} ↓`, `${ALT} ↑`]],
            ["help.nextUnread", [`${ALT} ⇧ ↓`, `${ALT} ⇧ ↑`]],
            ["help.regions", ["F6", "⇧ F6"]],
            ["help.help", [`${COMMAND} /`]],
        ],
    },
    {
        title: "help.lists",
        keys: [
            ["help.arrows", ["↓", "↑"]],
            ["help.ends", ["Home", "End"]],
            ["help.close", ["Esc"]],
        ],
    },
    {
        title: "help.inbox",
        keys: [
            ["help.inboxRead", ["E"]],
            ["help.next", ["J", "K"]],
            ["help.reply", ["R"]],
            ["help.inboxLeave", ["Esc"]],
            ["help.inboxOpen", ["O"]],
            ["inbox.undo", ["Z"]],
        ],
    },
    {
        title: "help.message",
        keys: [
            ["help.menu", ["↵"]],
            ["help.reply", ["R"]],
            ["help.thread", ["T"]],
            ["help.editThis", ["E"]],
            ["selection.helpToggle", ["X"]],
            ["selection.helpExtend", ["⇧ ↓", "⇧ ↑"]],
            ["selection.helpMove", ["M"]],
            ["messages.delete", ["Del"]],
        ],
    },
    {
        title: "help.writing",
        keys: [
            ["help.send", ["↵"]],
            ["help.line", ["⇧ ↵"]],
            ["help.edit", ["↑"]],
            ...FORMATS.map((format) => [format.name, [shortcutOf(format)]] as const),
        ],
    },
];
