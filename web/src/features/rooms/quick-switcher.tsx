import { asRefusal } from "@hubbub/sdk";
import { Search } from "lucide-react";
import { type KeyboardEvent, useEffect, useId, useLayoutEffect, useRef, useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { takeTyped, typeAhead } from "@/lib/typed-ahead.ts";
import { toast } from "@/ui/toasts.tsx";
import { useModal } from "@/ui/use-modal.ts";
import { searchTarget, type Target, useTargets } from "./jump-targets.tsx";
import { find, isCertain, isStrong } from "./quick-search.ts";
import css from "./quick-switcher.module.css";
import { useLookup } from "./use-lookup.ts";

const SHOWN_MAX = 12;

/** Finds rooms, people and actions by a few letters. */
export default function QuickSwitcher({ onClose }: { onClose: () => void }) {
    const modal = useModal(onClose);
    const list = useRef<HTMLDivElement>(null);
    // Input typed while this was loading: the query, and any text after Enter.
    const [[first = "", ...entered]] = useState(() => takeTyped().split("\n"));
    const [query, setQuery] = useState(first);
    /** The key of the selected target, so that late results do not move the selection. */
    const [pointed, point] = useState<string | null>(null);
    /** Set while Enter waits for the server's results or for its target. Changing the query cancels it. */
    const [enter, setEnter] = useState(first && entered.length ? { after: entered.join("\n") } : null);
    const going = useRef<object | null>(null);
    const id = useId();
    const lookup = useLookup(query);
    const named = find(useTargets(query, lookup), query, SHOWN_MAX);
    const found = query.trim() ? [...named, searchTarget(query.trim())] : named;
    const pointedAt = found.findIndex(({ key }) => key === pointed);
    const chosen = Math.max(pointedAt, 0);
    const target = found[chosen];
    const isDecided = pointedAt >= 0 || !query.trim() || (target !== undefined && isCertain(query, target));

    useLayoutEffect(() => {
        if (enter) typeAhead();
        return () => {
            going.current = null;
        };
    }, []);
    useEffect(() => {
        list.current?.children[chosen]?.scrollIntoView({ block: "nearest" });
    }, [chosen]);
    useLayoutEffect(() => {
        if (!enter || going.current || (!isDecided && lookup.state === "waiting")) return;
        // While results are incomplete, a poor match is shown rather than opened.
        const isSafe = isDecided || lookup.state === "complete" || (named[0] && isStrong(query, named[0]));
        if (target && isSafe) void go(target, enter.after);
        else withdraw();
    });

    const accept = () => {
        typeAhead();
        setEnter(enter ?? { after: "" });
    };
    const withdraw = () => {
        going.current = null;
        takeTyped();
        setEnter(null);
    };
    /** The switcher stays open until the destination is known, so that no key reaches the room behind it. */
    const go = async ({ path, run }: Target, after = "") => {
        const attempt = {};
        going.current = attempt;
        try {
            const place = path?.();
            const url = place instanceof Promise ? await place : place;
            if (going.current !== attempt) return;
            const words = (after + takeTyped()).replace(/^\n+|\n+$/g, "");
            onClose();
            if (url) goTo(url, words);
            else await run?.();
        } catch (error) {
            if (going.current === attempt) onClose();
            toast(errorMessage(asRefusal(error)));
        }
    };
    const onKeyDown = (event: KeyboardEvent) => {
        if (event.nativeEvent.isComposing) return;
        const move = (step: number) => point(found.at((chosen + step) % found.length)?.key ?? null);
        if (event.key === "ArrowDown") move(1);
        else if (event.key === "ArrowUp") move(-1);
        else if (event.key === "Enter") accept();
        else return;
        event.preventDefault();
    };
    return (
        <dialog {...modal.props} className={css.switcher} aria-label={text("switcher.title")}>
            <div className={css.field}>
                <Search size={18} aria-hidden="true" />
                <input
                    autoFocus
                    role="combobox"
                    aria-label={text("switcher.placeholder")}
                    aria-expanded="true"
                    aria-controls={id}
                    aria-autocomplete="list"
                    aria-activedescendant={found.length ? `${id}-${chosen}` : undefined}
                    placeholder={text("switcher.placeholder")}
                    autoComplete="off"
                    spellCheck={false}
                    value={query}
                    onInput={(event) => {
                        setQuery(event.currentTarget.value);
                        point(null);
                        withdraw();
                    }}
                    onKeyDown={onKeyDown}
                />
            </div>
            {!named.length && query.trim() && (
                <p className={css.nothing}>
                    {text(lookup.state === "waiting" ? "switcher.searching" : "switcher.nothing", {
                        query: query.trim(),
                    })}
                </p>
            )}
            <div
                ref={list}
                id={id}
                role="listbox"
                aria-label={text("switcher.title")}
                aria-busy={enter !== null}
                className={css.list}
            >
                {found.map((target, index) => (
                    // biome-ignore lint/a11y/useKeyWithClickEvents: the field above has the keyboard
                    <div
                        key={target.key}
                        id={`${id}-${index}`}
                        role="option"
                        tabIndex={-1}
                        aria-selected={index === chosen}
                        data-unread={target.isUnread || undefined}
                        onPointerMove={() => enter || point(target.key)}
                        onClick={() => {
                            point(target.key);
                            accept();
                        }}
                    >
                        <span className={css.icon}>{target.icon}</span>
                        <span className={css.name}>{target.name}</span>
                        <small>{target.note}</small>
                    </div>
                ))}
            </div>
            <p role="status" className="visually-hidden">
                {query && text("switcher.results", { count: found.length })}
            </p>
            <footer className={css.hints} aria-hidden="true">
                <span>
                    <kbd>↑</kbd> <kbd>↓</kbd> {text("switcher.move")}
                </span>
                <span>
                    <kbd>↵</kbd> {text("switcher.open")}
                </span>
                <span>
                    <kbd>Esc</kbd> {text("common.close")}
                </span>
            </footer>
        </dialog>
    );
}

/** Opens a destination. `words` typed meanwhile go into its composer unsent, since the writer has not seen the room. */
function goTo(url: string, words: string): void {
    navigate(url);
    if (!words) return;
    typeAhead();
    setTimeout(() => {
        const all = words + takeTyped();
        if (document.activeElement?.closest("[data-composer]")) document.execCommand("insertText", false, all);
    });
}
