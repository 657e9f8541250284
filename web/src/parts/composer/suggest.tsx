/** Suggestions for a word that starts with `@`, `#`, `:` or `/`. */

import { can, isTextCommand, type RoomId, TEXT_COMMANDS, type User } from "@hubbub/sdk";
import { AtSign, Shield, Smile } from "lucide-react";
import type { ReactNode } from "react";
import { client, nameAt } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { customEmojiIn } from "@/parts/emoji/custom.ts";
import { EmojiPicture } from "@/parts/emoji/custom-emoji.tsx";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { RoomIcon } from "@/parts/room/room-icon.tsx";
import { commandsIn } from "./commands.ts";
import { knownNames, roomsBeside } from "./known-names.ts";
import { findMembers } from "./look-up.ts";
import type { Trigger } from "./trigger.ts";

export interface Suggestion {
    key: string;
    /** The replacement text. */
    words: string;
    icon: ReactNode;
    label: string;
    note?: string;
}

const SHOWN_MAX = 8;

/** Immediate suggestions, and later ones from the server or a lazily loaded list. */
export interface Suggested {
    now: Suggestion[];
    later?: (signal: AbortSignal) => Promise<Suggestion[]>;
}

/** The server's last results. Those that still match stay listed until the next ones arrive. */
let lastFound: { room: RoomId; users: readonly User[] } | null = null;

export function suggest({ kind, query }: Trigger, room: RoomId): Suggested {
    if (kind === "/") return suggestCommands(query, room);
    if (kind === "#") return { now: suggestRooms(query, room) };
    if (kind === ":") {
        const withCustom = (standard: Suggestion[]) => [...suggestCustom(query, room), ...standard].slice(0, SHOWN_MAX);
        return emojiFor
            ? { now: withCustom(emojiFor(query)) }
            : { now: [], later: () => loadEmoji(query).then(withCustom) };
    }
    const named = client.state.users.get(knownNames(room).userOf(query.toLowerCase()) ?? "");
    const earlier = lastFound?.room === room ? lastFound.users : [];
    const known = [...(named ? [named] : []), ...peopleHere(room), ...earlier].filter((user) =>
        isCalled(user, query, room),
    );
    return {
        now: peopleAndAll(known, query, room),
        later: async (signal) => {
            const users = await findMembers(room, query, signal);
            lastFound = { room, users };
            return peopleAndAll([...known, ...users], query, room);
        },
    };
}

function suggestCommands(query: string, room: RoomId): Suggested {
    const own = TEXT_COMMANDS.map((name) => ({ name, description: text(`composer.command.${name}`) }));
    const fitting = (commands: readonly { name: string; description: string }[]) => {
        const items = commands
            .filter(({ name }) => name.startsWith(query))
            .map(({ name, description }) => ({
                key: name,
                words: `/${name} `,
                icon: "/",
                label: name,
                note: description,
            }));
        return wholeFirst(items, `/${query}`).slice(0, SHOWN_MAX);
    };
    return {
        now: fitting(own),
        later: async () =>
            fitting([...own, ...(await commandsIn(room)).filter(({ name }) => !isTextCommand(`/${name}`))]),
    };
}

/** Ranks exact matches above prefix matches. */
function wholeFirst(items: Suggestion[], word: string): Suggestion[] {
    const rank = ({ words }: Suggestion) => Number(plain(words.trim()) !== plain(word));
    return items.sort((one, other) => rank(one) - rank(other));
}

/** The room's authors, most recent first. */
function peopleHere(room: RoomId): User[] {
    const messages = client.state.timelines.get(room)?.messages ?? [];
    const ids = new Set(messages.map(({ by }) => by).reverse());
    ids.delete(client.state.me.get()?.id ?? "");
    return [...ids].flatMap((id) => client.state.users.get(id) ?? []);
}

const plain = (name: string): string => name.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();

function isCalled(user: User, query: string, room: RoomId): boolean {
    const prefix = plain(query);
    return (
        user.name.startsWith(prefix) ||
        plain(`${nameAt(user, room)} ${user.display}`)
            .split(/\s+/)
            .some((part) => part.startsWith(prefix))
    );
}

function peopleAndAll(people: readonly User[], query: string, room: RoomId): Suggestion[] {
    const all = ["everyone", "here"].filter((word) => word.startsWith(query.toLowerCase()));
    const isAllowed = can(client.state.access.get(room)?.permissions, "mentionEveryone");
    const everybody = [...new Map(people.map((user) => [user.id, user])).values()].map(
        (user): Suggestion => ({
            key: user.id,
            words: `@${user.name} `,
            icon: <PersonAvatar id={user.id} size={24} presence />,
            label: nameAt(user, room),
            note: user.name,
        }),
    );
    const roles = (knownNames(room).roles ?? [])
        .filter(({ name }) => query && plain(name).startsWith(plain(query)))
        .map(
            ({ id, name }): Suggestion => ({
                key: id,
                words: `@${name} `,
                icon: <Shield size={18} />,
                label: name,
                note: text("composer.role"),
            }),
        );
    const first = wholeFirst(everybody, `@${query}`).slice(0, Math.max(SHOWN_MAX / 2, SHOWN_MAX - roles.length));
    const suggested = wholeFirst([...first, ...roles], `@${query}`).slice(0, SHOWN_MAX - (isAllowed ? all.length : 0));
    if (!isAllowed) return suggested;
    const items = [
        ...suggested,
        ...all.map((word) => ({
            key: word,
            words: `@${word} `,
            icon: <AtSign size={18} />,
            label: `@${word}`,
            note: text(word === "here" ? "composer.here" : "composer.everyone"),
        })),
    ];
    return wholeFirst(items, `@${query}`);
}

function suggestRooms(query: string, room: RoomId): Suggestion[] {
    const prefix = plain(query);
    const rooms = roomsBeside(room).filter(({ name }) => plain(name).includes(prefix));
    rooms.sort(
        (one, other) => Number(plain(other.name).startsWith(prefix)) - Number(plain(one.name).startsWith(prefix)),
    );
    const items = rooms.map((entry) => ({
        key: entry.id,
        words: `#${entry.name} `,
        icon: <RoomIcon room={entry} />,
        label: entry.name,
        note: entry.topic,
    }));
    return wholeFirst(items, `#${query}`).slice(0, SHOWN_MAX);
}

function suggestCustom(query: string, room: RoomId): Suggestion[] {
    const found = customEmojiIn(room).filter(({ name }) => name.includes(query.toLowerCase()));
    return found.map(({ name, image }) => ({
        key: name,
        words: `:${name}: `,
        icon: image ? <EmojiPicture name={name} image={image} /> : <Smile size={18} />,
        label: `:${name}:`,
    }));
}

/** Set once the list of emoji is loaded. */
let emojiFor: ((query: string) => Suggestion[]) | null = null;

async function loadEmoji(query: string): Promise<Suggestion[]> {
    const [{ findEmoji }, { chosenTone, withTone }] = await Promise.all([
        import("@/parts/emoji/search.ts"),
        import("@/parts/emoji/tones.ts"),
    ]);
    emojiFor = (prefix) =>
        findEmoji(prefix, SHOWN_MAX).map((emoji) => {
            const shown = withTone(emoji, chosenTone.get());
            return { key: emoji.emoji, words: `${shown} `, icon: shown, label: `:${emoji.names[0]}:` };
        });
    return emojiFor(query);
}
