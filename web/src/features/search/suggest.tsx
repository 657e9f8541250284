/** Search suggestions: values for a filter, and completions for a word. */

import { isConversation, listMembers, type RoomEntry, suggestWords, type User } from "@hubbub/sdk";
import { Calendar, History, Search } from "lucide-react";
import type { ReactNode } from "react";
import { client, nameAt } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { isFoundBy } from "@/parts/person/find-people.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { inRoom, searchedRooms } from "@/parts/search/room-filter.ts";
import { type Filter, OPERATORS, type Operator, writeFilter } from "@/parts/search/search-text.ts";
import { type CaretToken, filterIn, plain } from "./caret-token.ts";
import { TIMES } from "./dates.ts";
import { ATTRIBUTES, iconOf, labelOfValue } from "./filter-label.tsx";
import { recentSearches } from "./recent-searches.ts";

export interface Suggestion {
    readonly key: string;
    readonly icon: ReactNode;
    readonly label: string;
    readonly note?: string | undefined;
    /** The replacement for the token at the caret, or for the whole query. A day opens the picker first. */
    readonly gives: { filter: Filter } | { words: string } | { search: string } | { day: Operator };
}

const SHOWN_MAX = 8;
/** Communities whose members are searched. */
const SEARCHED_MAX = 4;

/** Whether a word of `name` starts with the typed text. */
const isCalled = (name: string, prefix: string) =>
    plain(name).startsWith(prefix) ||
    plain(name)
        .split(/[^\p{L}\p{N}]+/u)
        .some((word) => word.startsWith(prefix));

export interface Suggested {
    readonly now: Suggestion[];
    /** Fetches more suggestions from the server. */
    readonly later?: ((signal: AbortSignal) => Promise<Suggestion[]>) | undefined;
}

export function suggest(typed: CaretToken, whole: string): Suggested {
    const filter = filterIn(typed.text);
    if (!filter) return suggestForWord(typed.text, whole);
    const { operator, prefix, isExcluded } = filter;
    const offer = (value: string, note?: string) => suggestFilter({ operator, value, isExcluded }, note);
    switch (operator) {
        case "from":
        case "mentions": {
            const words = operator === "from" ? ["me"] : ["me", "everyone"];
            const own = words.filter(
                (word) => isCalled(word, prefix) || isCalled(text(`search.${word as "me"}`), prefix),
            );
            const first = own.map((word) => offer(word, word === "me" ? nameOfMe() : undefined));
            const draw = (people: readonly User[]) =>
                [...first, ...people.map(({ name }) => offer(name, `@${name}`))].slice(0, SHOWN_MAX);
            return {
                now: draw(knownPeople(prefix)),
                later: async (signal) => draw(await findPeople(prefix, signal)),
            };
        }
        case "in":
            return {
                now: findRooms(prefix)
                    .map((room) => suggestRoom(room, isExcluded))
                    .slice(0, SHOWN_MAX),
            };
        case "has":
        case "is": {
            const values = ATTRIBUTES[operator].filter(
                (value) => value.startsWith(prefix) || isCalled(text(`search.value.${value}`), prefix),
            );
            return { now: values.map((value) => offer(value, text(`search.about.${value}`))) };
        }
        default: {
            const times = TIMES.filter(
                (time) => time.startsWith(prefix) || isCalled(text(`search.time.${time}`), prefix),
            );
            const day: Suggestion = {
                key: "day",
                icon: <Calendar size={18} />,
                label: text("search.chooseDay"),
                gives: { day: operator },
            };
            return { now: [...times.slice(0, SHOWN_MAX - 1).map((time) => offer(time)), day] };
        }
    }
}

function suggestFilter(filter: Filter, note?: string): Suggestion {
    return {
        key: writeFilter(filter),
        icon: iconOf(filter.operator, filter.value, 18),
        label: labelOfValue(filter),
        note,
        gives: { filter },
    };
}

const nameOfMe = () => nameAt(client.state.me.get());

function suggestRoom(room: RoomEntry, isExcluded = false): Suggestion {
    const community = client.state.communities.get().get(room.community ?? "")?.name;
    return { ...suggestFilter({ ...inRoom(room), isExcluded }, community), label: nameOfRoom(room) };
}

function findRooms(prefix: string): RoomEntry[] {
    const found = searchedRooms().filter((room) => isCalled(room.name, prefix) || plain(room.name).includes(prefix));
    const open = location.pathname.split("/")[2];
    const weigh = (room: RoomEntry) =>
        Number(plain(room.name) === prefix) * 16 +
        Number(room.id === open) * 8 +
        Number(plain(room.name).startsWith(prefix)) * 4 +
        Number(!room.archived) * 2 +
        Number(!isConversation(room));
    return found.sort((one, other) => weigh(other) - weigh(one));
}

function knownPeople(prefix: string): User[] {
    const me = client.state.me.get()?.id;
    const people = [...client.state.users.keys()].flatMap((id) => client.state.users.get(id) ?? []);
    return people
        .filter((user) => user.id !== me && isFoundBy(prefix, user))
        .sort((one, other) => Number(other.name === prefix) - Number(one.name === prefix));
}

/** Known people first, then matching members of the user's communities. */
async function findPeople(prefix: string, signal: AbortSignal): Promise<User[]> {
    const { rooms, communities } = client.state;
    const open = rooms.get().get(location.pathname.split("/")[2] ?? "")?.community;
    const places = [...new Set([open, ...communities.get().keys()])].filter((id) => id != null).slice(0, SEARCHED_MAX);
    const q = prefix ? { q: prefix } : {};
    const pages = await Promise.allSettled(places.map((id) => listMembers(client.api, id, q, { signal })));
    const found = pages.flatMap((page) => (page.status === "fulfilled" ? page.value.items : []));
    client.people.learn(found.map(({ user }) => user));
    return knownPeople(prefix);
}

/** Completes a word as message text, a person, a room or a filter. */
function suggestForWord(word: string, whole: string): Suggested {
    const prefix = plain(word);
    if (!prefix) return { now: [] };
    const begun = plain(whole.trim());
    const recent = recentSearches().filter((search) => plain(search).startsWith(begun) && plain(search) !== begun);
    const filters = [...ATTRIBUTES.has, ...ATTRIBUTES.is]
        .filter(
            (value) =>
                prefix.length > 2 && (value.startsWith(prefix) || isCalled(text(`search.value.${value}`), prefix)),
        )
        .map((value): Filter => {
            const operator = ATTRIBUTES.has.some((one) => one === value) ? "has" : "is";
            return { operator, value, isExcluded: false };
        });
    const people = prefix.length > 1 ? knownPeople(prefix).slice(0, 2) : [];
    const rooms =
        prefix.length > 1
            ? findRooms(prefix)
                  .filter((room) => isCalled(room.name, prefix))
                  .slice(0, 2)
            : [];
    const operators = OPERATORS.filter((operator) => operator.startsWith(prefix));
    const others: Suggestion[] = [
        ...people.map(({ name }) => {
            const filter: Filter = { operator: "from", value: name, isExcluded: false };
            return suggestFilter(filter, writeFilter(filter));
        }),
        ...rooms.map((room) => ({ ...suggestRoom(room), note: `in:${room.name}` })),
        ...filters.map((filter) => ({
            ...suggestFilter(filter, writeFilter(filter)),
            label: text(`search.about.${filter.value as "link"}`),
        })),
        ...operators.map((operator) => ({
            key: operator,
            icon: iconOf(operator, "", 18),
            label: text(`search.operator.${operator}`),
            note: `${operator}:`,
            gives: { words: `${operator}:` },
        })),
    ];
    const first = recent.slice(0, 2).map(
        (search): Suggestion => ({
            key: `recent ${search}`,
            icon: <History size={18} />,
            label: search,
            gives: { search },
        }),
    );
    const draw = (words: readonly string[]) => {
        const completed = words
            .filter((one) => plain(one) !== prefix)
            .map((one): Suggestion => {
                return { key: `word ${one}`, icon: <Search size={18} />, label: one, gives: { words: `${one} ` } };
            });
        return [...first, ...completed.slice(0, 3), ...others].slice(0, SHOWN_MAX);
    };
    const isWord = /^[\p{L}\p{N}]{2,}$/u.test(word);
    return {
        now: draw([]),
        ...(isWord && {
            later: async (signal) => draw(await suggestWords(client.api, { beginning: word, limit: 4 }, { signal })),
        }),
    };
}
