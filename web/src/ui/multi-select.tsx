import { X } from "lucide-react";
import { type KeyboardEvent, useId, useLayoutEffect, useRef, useState } from "react";
import { text } from "@/lib/text/text.ts";
import css from "./multi-select.module.css";

/** Typing finds the others. */
const SHOWN_MAX = 50;

interface Option {
    id: string;
    name: string;
}

interface MultiSelectProps {
    label: string;
    options: readonly Option[];
    chosen: readonly string[];
    onChange: (chosen: string[]) => void;
}

/** Chooses a few of many options: the chosen ones are chips, and a combobox finds the rest. */
export function MultiSelect({ label, options, chosen, onChange }: MultiSelectProps) {
    const id = useId();
    const input = useRef<HTMLInputElement>(null);
    const list = useRef<HTMLDivElement>(null);
    const [typed, setTyped] = useState("");
    /** The highlighted option; `null` while the list is closed. */
    const [active, setActive] = useState<number | null>(null);
    const word = typed.trim().toLocaleLowerCase();
    const found = options
        .filter((option) => !chosen.includes(option.id) && option.name.toLocaleLowerCase().includes(word))
        .slice(0, SHOWN_MAX);
    const isOpen = active !== null && found.length > 0;
    useLayoutEffect(() => {
        for (const element of [list.current, list.current?.children[active ?? 0]])
            element?.scrollIntoView({ block: "nearest" });
    }, [active, isOpen]);

    const close = () => {
        setTyped("");
        setActive(null);
    };
    const add = (option: Option | undefined) => {
        if (!option) return;
        onChange([...chosen, option.id]);
        close();
    };
    const remove = (option: Option) => {
        onChange(chosen.filter((one) => one !== option.id));
        input.current?.focus();
    };
    const onKeyDown = (event: KeyboardEvent) => {
        if (event.nativeEvent.isComposing) return;
        const count = found.length || 1;
        if (event.key === "ArrowDown") setActive(((active ?? -1) + 1) % count);
        else if (event.key === "ArrowUp") setActive(((active ?? 0) + count - 1) % count);
        else if (event.key === "Enter" && active !== null) add(found[active]);
        else if (event.key === "Escape" && active !== null) close();
        else return;
        // Enter would also submit the form, and Escape close its dialog.
        event.preventDefault();
    };
    return (
        <div className={css.field}>
            <label htmlFor={id}>{label}</label>
            <div className={css.box}>
                {options
                    .filter((option) => chosen.includes(option.id))
                    .map((option) => (
                        <button
                            key={option.id}
                            type="button"
                            aria-label={text("multiSelect.remove", { name: option.name })}
                            onClick={() => remove(option)}
                        >
                            <bdi>{option.name}</bdi>
                            <X size={14} />
                        </button>
                    ))}
                <input
                    ref={input}
                    id={id}
                    role="combobox"
                    aria-autocomplete="list"
                    aria-expanded={isOpen}
                    aria-controls={isOpen ? `${id}-list` : undefined}
                    aria-activedescendant={isOpen ? `${id}-${active}` : undefined}
                    autoComplete="off"
                    placeholder={text("multiSelect.add")}
                    value={typed}
                    onInput={(event) => {
                        setTyped(event.currentTarget.value);
                        setActive(0);
                    }}
                    onClick={() => setActive(0)}
                    onBlur={close}
                    onKeyDown={onKeyDown}
                />
            </div>
            {isOpen && (
                <div
                    ref={list}
                    id={`${id}-list`}
                    role="listbox"
                    tabIndex={-1}
                    aria-label={label}
                    className={css.list}
                    onMouseDown={(event) => event.preventDefault()}
                >
                    {found.map((option, at) => (
                        <button
                            key={option.id}
                            id={`${id}-${at}`}
                            type="button"
                            role="option"
                            tabIndex={-1}
                            aria-selected={at === active}
                            onClick={() => add(option)}
                        >
                            <bdi>{option.name}</bdi>
                        </button>
                    ))}
                </div>
            )}
            {active !== null && !isOpen && (
                <div role="status" className={css.list}>
                    <p>{text("multiSelect.none")}</p>
                </div>
            )}
        </div>
    );
}
