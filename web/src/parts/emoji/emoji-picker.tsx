/** The emoji picker, with search and arrow-key navigation. */

import type { CustomEmoji as OwnEmoji } from "@hubbub/sdk";
import {
    Apple,
    Clock,
    Flag,
    Hash,
    Leaf,
    Lightbulb,
    type LucideIcon,
    PersonStanding,
    Plane,
    Search,
    Smile,
    Trophy,
} from "lucide-react";
import { type KeyboardEvent, useId, useLayoutEffect, useMemo, useRef, useState } from "react";
import { VList, type VListHandle } from "virtua";
import { useValue } from "@/lib/client.ts";
import { type Key, text } from "@/lib/text/text.ts";
import { logicalKey } from "@/ui/logical-key.ts";
import { useCustomEmoji } from "./custom.ts";
import CustomEmoji from "./custom-emoji.tsx";
import { drawableEmoji } from "./drawable.ts";
import css from "./emoji-picker.module.css";
import type { Emoji } from "./list.ts";
import { recentEmoji, rememberEmoji } from "./recent.ts";
import { moved, type Row, rowAt, rowsOf } from "./rows.ts";
import { findEmoji } from "./search.ts";
import { ToneChooser } from "./tone-chooser.tsx";
import { chosenTone, withTone } from "./tones.ts";

const GROUPS: readonly (readonly [Key, LucideIcon])[] = [
    ["emoji.recent", Clock],
    ["emoji.smileys", Smile],
    ["emoji.people", PersonStanding],
    ["emoji.nature", Leaf],
    ["emoji.food", Apple],
    ["emoji.places", Plane],
    ["emoji.activities", Trophy],
    ["emoji.objects", Lightbulb],
    ["emoji.symbols", Hash],
    ["emoji.flags", Flag],
];
const ROW_HEIGHT = 36;
/** Two rows of the most used emoji. */
const RECENT_ROWS = 2;

interface EmojiPickerProps {
    onPick: (emoji: string) => void;
    onClose: () => void;
}

export default function EmojiPicker({ onPick, onClose }: EmojiPickerProps) {
    const [isTouch] = useState(() => matchMedia("(pointer: coarse)").matches);
    const columns = isTouch ? 8 : 9;
    const [query, setQuery] = useState("");
    const [place, setPlace] = useState(-1);
    const tone = useValue(chosenTone);
    const field = useRef<HTMLInputElement>(null);
    const list = useRef<VListHandle>(null);
    const id = useId();

    const own = useCustomEmoji();
    const rows = useMemo(() => rowsOf(sectionsOf(query, columns * RECENT_ROWS, own), columns), [query, columns, own]);
    const shown = useMemo(() => rows.flatMap((row) => ("first" in row ? row.emoji : [])), [rows]);
    const chosen = shown[place] ?? (query ? shown[0] : undefined);

    useLayoutEffect(() => {
        // A phone's keyboard would cover the emoji.
        if (!isTouch) field.current?.focus();
    }, [isTouch]);

    const pick = (emoji: Emoji) => {
        const toned = withTone(emoji, tone);
        // The recent ones are offered in every community.
        if (!toned.startsWith(":")) rememberEmoji(toned);
        onPick(toned);
    };
    const onKeyDown = (event: KeyboardEvent) => {
        if (event.nativeEvent.isComposing) return;
        if (event.key.startsWith("Arrow")) {
            const next = moved(rows, place, logicalKey(event.key));
            // Left and right move the caret until the selection has moved down into the grid.
            if (place < 0 && (event.key === "ArrowLeft" || event.key === "ArrowRight")) return;
            setPlace(next);
            if (next >= 0) list.current?.scrollToIndex(rowAt(rows, next), { align: "nearest" });
        } else if (event.key === "Enter" && chosen) pick(chosen);
        else if (event.key === "Escape") {
            if (query) setQuery("");
            else onClose();
        } else return;
        event.preventDefault();
        event.stopPropagation();
    };
    return (
        <div className={css.picker} style={{ "--columns": columns } as object}>
            <div className={css.search}>
                <Search size={16} aria-hidden="true" />
                <input
                    ref={field}
                    type="text"
                    role="combobox"
                    data-focus={isTouch ? undefined : ""}
                    autoComplete="off"
                    spellCheck={false}
                    placeholder={text("emoji.search")}
                    aria-label={text("emoji.search")}
                    aria-expanded="true"
                    aria-controls={`${id}-list`}
                    aria-activedescendant={place >= 0 ? `${id}-${place}` : undefined}
                    value={query}
                    onInput={(event) => {
                        setQuery(event.currentTarget.value);
                        setPlace(-1);
                        list.current?.scrollTo(0);
                    }}
                    onKeyDown={onKeyDown}
                />
            </div>
            {!query && <Groups rows={rows} onChoose={(row) => list.current?.scrollToIndex(row)} />}
            <p className="visually-hidden" role="status">
                {query && text("emoji.found", { count: shown.length })}
            </p>
            {rows.length ? (
                <VList
                    ref={list}
                    id={`${id}-list`}
                    role="listbox"
                    aria-label={text("composer.emoji")}
                    className={css.list}
                    itemSize={ROW_HEIGHT}
                    tabIndex={-1}
                >
                    {rows.map((row) =>
                        "title" in row ? (
                            <div key={row.title} className={css.title} aria-hidden="true">
                                {row.title}
                            </div>
                        ) : (
                            <div key={`${query} ${row.first}`} className={css.row}>
                                {row.emoji.map((emoji, at) => (
                                    <button
                                        key={emoji.emoji}
                                        type="button"
                                        role="option"
                                        aria-selected={place === row.first + at}
                                        id={`${id}-${row.first + at}`}
                                        tabIndex={-1}
                                        className={css.emoji}
                                        aria-label={emoji.label}
                                        data-chosen={
                                            chosen === emoji && (place < 0 || place === row.first + at) ? "" : undefined
                                        }
                                        onPointerMove={() => setPlace(row.first + at)}
                                        onClick={() => pick(emoji)}
                                    >
                                        <Drawn emoji={withTone(emoji, tone)} />
                                    </button>
                                ))}
                            </div>
                        ),
                    )}
                </VList>
            ) : (
                <p className={css.none}>{text("emoji.none", { query })}</p>
            )}
            <div className={css.footer}>
                {chosen && (
                    <>
                        <span className={css.large} aria-hidden="true">
                            <Drawn emoji={withTone(chosen, tone)} />
                        </span>
                        <span className={css.name}>:{chosen.names[0]}:</span>
                    </>
                )}
                <ToneChooser />
            </div>
        </div>
    );
}

function Drawn({ emoji }: { emoji: string }) {
    return emoji.startsWith(":") ? <CustomEmoji name={emoji.slice(1, -1)}>{emoji}</CustomEmoji> : emoji;
}

function sectionsOf(query: string, recent: number, custom: readonly OwnEmoji[]) {
    const normalised = query.trim().toLowerCase().replaceAll(":", "");
    const own = custom
        .filter(({ name, image }) => image && name.toLowerCase().includes(normalised))
        .map(
            ({ name }): Emoji => ({
                emoji: `:${name}:`,
                label: name,
                names: [name],
                hasTones: false,
                since: 0,
                group: 0,
            }),
        );
    const drawable = drawableEmoji();
    if (query.trim()) {
        const known = new Set(drawable);
        const emoji = [...own, ...findEmoji(query).filter((one) => known.has(one))];
        return [{ title: text("emoji.found", { count: emoji.length }), emoji }];
    }
    const used = recentEmoji(recent).map((used): Emoji => {
        const known = drawable.find(({ emoji }) => emoji === used);
        // An emoji that already has a tone keeps it.
        return known ?? { emoji: used, label: used, names: ["…"], hasTones: false, since: 0, group: 0 };
    });
    const sections = GROUPS.map(([title], at) => ({
        title: text(title),
        emoji: at ? drawable.filter(({ group }) => group === at - 1) : used,
    }));
    return [...sections.slice(0, 1), { title: text("emoji.own"), emoji: own }, ...sections.slice(1)];
}

function Groups({ rows, onChoose }: { rows: readonly Row[]; onChoose: (row: number) => void }) {
    return (
        <nav className={css.groups} aria-label={text("emoji.groups")}>
            {GROUPS.map(([title, Icon]) => (
                <button
                    key={title}
                    type="button"
                    aria-label={text(title)}
                    data-tip={text(title)}
                    onClick={() => onChoose(rows.findIndex((row) => "title" in row && row.title === text(title)))}
                >
                    <Icon size={17} aria-hidden="true" />
                </button>
            ))}
        </nav>
    );
}
