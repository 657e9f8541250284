/** Slash commands: which there are, sending one, and the answers that only their user sees. */

import { asRefusal, type Command, listCommands, type RoomId, readRoom, runCommand } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { createStore } from "@/lib/store.ts";
import { toast } from "@/ui/toasts.tsx";
import { lookUpNames, withMentions } from "./look-up.ts";

const COMMAND = /^\/([a-z0-9_-]{1,32})(?:\s+([\s\S]*))?$/;

export interface CommandAnswer {
    bot: string;
    name: string;
    text: string;
}

/** The newest answer in each room. */
export const commandAnswers = createStore<Readonly<Record<RoomId, CommandAnswer | undefined>>>({});

export const showAnswer = (room: RoomId, answer?: CommandAnswer) =>
    commandAnswers.set({ ...commandAnswers.get(), [room]: answer });

client.on("push", (push) => {
    if (push.ev === "command_answer") showAnswer(push.room, push);
});

export async function commandsIn(room: RoomId): Promise<Command[]> {
    const { community } = client.state.rooms.get().get(room) ?? (await readRoom(client.api, room));
    return community ? listCommands(client.api, community) : [];
}

/** Runs `written` if it is a command, and else calls `send`. If that cannot be told, it returns to the draft. */
export function runOrSend(room: RoomId, written: string, send: () => void): void {
    const [, name, rest = ""] = COMMAND.exec(written.trim()) ?? [];
    if (!name) {
        send();
        return;
    }
    commandsIn(room)
        .then(async (commands) => {
            if (!commands.some((command) => command.name === name)) return send();
            await lookUpNames(rest, room);
            await runCommand(client.api, room, name, withMentions(rest, room));
        })
        .catch((error) => {
            client.drafts.set(room, written + client.drafts.of(room).get());
            toast(errorMessage(asRefusal(error)));
        });
}
