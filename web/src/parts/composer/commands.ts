/** Slash commands: listing them, running them, and their private responses. */

import { asRefusal, type Command, isTextCommand, listCommands, type RoomId, readRoom, runCommand } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { createStore } from "@/lib/store.ts";
import { toast } from "@/ui/toasts.tsx";
import { lookUpNames, withMentions } from "./look-up.ts";

const COMMAND = /^\/([a-z0-9_-]{1,32})(?:\s+([\s\S]*))?$/;

/** After this time the person is told that the bot may be offline. A later answer is still shown. */
const LATE_MS = 10_000;

export interface CommandAnswer {
    bot: string;
    name: string;
    /** The answer, or what the person typed while there is none. */
    text: string;
    state: "waiting" | "late" | "answered";
}

/** The newest answer in each room. */
export const commandAnswers = createStore<Readonly<Record<RoomId, CommandAnswer | undefined>>>({});

export const showAnswer = (room: RoomId, answer?: CommandAnswer) =>
    commandAnswers.set({ ...commandAnswers.get(), [room]: answer });

client.on("push", (push) => {
    if (push.ev === "command_answer") showAnswer(push.room, { ...push, state: "answered" });
    if (push.ev !== "room" || push.type !== "message.created") return;
    // A bot may answer with a message in the room.
    const shown = commandAnswers.get()[push.room];
    if (shown?.bot === push.by && shown.state !== "answered") showAnswer(push.room);
});

async function run(room: RoomId, { bot, name }: Command, rest: string): Promise<void> {
    const waiting = { bot, name, text: `/${name} ${rest}`, state: "waiting" } as const;
    const replace = (next?: CommandAnswer) => commandAnswers.get()[room] === waiting && showAnswer(room, next);
    // Before the request, since the answer may arrive ahead of its response.
    showAnswer(room, waiting);
    setTimeout(replace, LATE_MS, { ...waiting, state: "late" });
    try {
        await lookUpNames(rest, room);
        await runCommand(client.api, room, name, withMentions(rest, room));
    } catch (error) {
        replace();
        throw error;
    }
}

export async function commandsIn(room: RoomId): Promise<Command[]> {
    const { community } = client.state.rooms.get().get(room) ?? (await readRoom(client.api, room));
    return community ? listCommands(client.api, community) : [];
}

/** Runs `written` if it is a bot's command, or else calls `send`. If the lookup fails, restores the draft. */
export function runOrSend(room: RoomId, written: string, send: () => void): void {
    const [, name, rest = ""] = COMMAND.exec(written.trim()) ?? [];
    if (!name || isTextCommand(written)) {
        send();
        return;
    }
    commandsIn(room)
        .then((commands) => {
            const command = commands.find((one) => one.name === name);
            return command ? run(room, command, rest) : send();
        })
        .catch((error) => {
            client.drafts.set(room, written + client.drafts.of(room).get());
            toast(errorMessage(asRefusal(error)));
        });
}
