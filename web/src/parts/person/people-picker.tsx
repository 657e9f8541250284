import type { CommunityId, User, UserId } from "@hubbub/sdk";
import { X } from "lucide-react";
import { type KeyboardEvent, useEffect, useRef, useState } from "react";
import { nameAt, useMe } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { Field } from "@/ui/field.tsx";
import { Loading } from "@/ui/states.tsx";
import { findPeople, isFoundBy, nameIn, type Person } from "./find-people.ts";
import css from "./people-picker.module.css";

const AFTER_MS = 150;
const SHOWN_MAX = 50;

interface PeoplePickerProps {
    label: string;
    /** The communities whose members can be chosen. */
    communities: readonly CommunityId[];
    chosen: readonly User[];
    onChange: (chosen: readonly User[]) => void;
    max: number;
    /** People who are already members. */
    without?: ReadonlySet<UserId>;
    /** Whether the person may choose themselves. */
    includesMe?: boolean;
    /** Reports whether an entered name is still being looked up, in which case `chosen` is not final. */
    onPending?: (isPending: boolean) => void;
}

/** Chooses people by name. Matches appear below the field, chosen people above it. */
export function PeoplePicker({
    label,
    communities,
    chosen,
    onChange,
    max,
    without,
    includesMe,
    onPending,
}: PeoplePickerProps) {
    const me = useMe()?.id;
    const [query, setQuery] = useState("");
    const isOffered = ({ id }: User) => (includesMe || id !== me) && !without?.has(id);
    const found = useFound(communities, nameIn(query))?.filter(isOffered);
    const nameOf = (user: User) => (communities.length === 1 ? nameAt(user, communities[0]) : user.display);
    const isChosen = (id: UserId) => chosen.some((user) => user.id === id);
    const toggle = (user: User) => {
        if (isChosen(user.id)) onChange(chosen.filter(({ id }) => id !== user.id));
        else onChange([...(max === 1 ? [] : chosen), user]);
    };
    const isFull = max > 1 && chosen.length >= max;

    const [unknown, setUnknown] = useState<readonly string[]>([]);
    const latest = useRef({ chosen, onChange });
    latest.current = { chosen, onChange };
    const [entered] = useState(() => ({ last: Promise.resolve(), count: 0, gone: new AbortController() }));
    useEffect(() => () => entered.gone.abort(), []);
    /** Enter picks the best match for the text at that moment, however late it arrives. Names are resolved in order. */
    const onKeyDown = (event: KeyboardEvent<HTMLInputElement>) => {
        if (event.key !== "Enter" || event.nativeEvent.isComposing) return;
        event.preventDefault();
        const word = nameIn(event.currentTarget.value);
        if (!word || entered.count >= SHOWN_MAX) return;
        event.currentTarget.value = "";
        setQuery("");
        if (!entered.count++) setUnknown([]);
        onPending?.(true);
        const answer = findPeople(communities, word, entered.gone.signal);
        entered.last = entered.last.then(async () => {
            const { people, isComplete } = await answer;
            if (entered.gone.signal.aborted) return;
            const best = isComplete ? people.find(isOffered) : undefined;
            const { current } = latest;
            const others = max === 1 ? [] : current.chosen.filter(({ id }) => id !== best?.id);
            if (best && others.length < max) {
                current.chosen = [...others, best];
                current.onChange(current.chosen);
            } else setUnknown((before) => [...before, word]);
            entered.count--;
            onPending?.(entered.count > 0);
        });
    };
    return (
        <div className={css.picker}>
            {chosen.length > 0 && (
                <ul className={css.chosen}>
                    {chosen.map((user) => (
                        <li key={user.id}>
                            <button
                                type="button"
                                aria-label={text("people.unpick", { name: nameOf(user) })}
                                onClick={() => toggle(user)}
                            >
                                {nameOf(user)}
                                <X size={14} />
                            </button>
                        </li>
                    ))}
                </ul>
            )}
            <Field
                label={label}
                type="search"
                placeholder={text("people.find")}
                autoComplete="off"
                value={query}
                onInput={(event) => setQuery(event.currentTarget.value)}
                onKeyDown={onKeyDown}
                error={unknown.length ? text("people.notAdded", { names: unknown.join(", ") }) : undefined}
            />
            <fieldset className={css.found} aria-label={text("people.pick")}>
                {!found && <Loading />}
                {found?.length === 0 && <p>{text("people.pickerEmpty")}</p>}
                {found?.slice(0, SHOWN_MAX).map((user) => (
                    <label key={user.id}>
                        <Avatar id={user.id} image={user.avatar} name={nameOf(user)} size={32} />
                        <span>
                            <b>{nameOf(user)}</b>
                            <small>
                                @{user.name}
                                {user.isImported && ` · ${text("people.imported")}`}
                            </small>
                        </span>
                        <input
                            type={max === 1 ? "radio" : "checkbox"}
                            checked={isChosen(user.id)}
                            disabled={isFull && !isChosen(user.id)}
                            onChange={() => toggle(user)}
                        />
                    </label>
                ))}
            </fieldset>
        </div>
    );
}

/** Members whose name starts with the query; `null` while waiting if no earlier result matches. */
function useFound(communities: readonly CommunityId[], word: string): readonly Person[] | null {
    const [found, setFound] = useState<{ word: string; people: readonly Person[] } | null>(null);
    useEffect(() => {
        const gone = new AbortController();
        const lookUp = async () => {
            const { people } = await findPeople(communities, word, gone.signal);
            if (!gone.signal.aborted) setFound({ word, people });
        };
        const timer = setTimeout(lookUp, word ? AFTER_MS : 0);
        return () => {
            clearTimeout(timer);
            gone.abort();
        };
    }, [communities.join(), word]);
    if (found?.word === word) return found.people;
    const still = found?.people.filter((person) => isFoundBy(word, person));
    return still?.length ? still : null;
}
