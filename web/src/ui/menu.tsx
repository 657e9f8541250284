import { Check } from "lucide-react";
import { Fragment, type KeyboardEvent, type ReactNode, useLayoutEffect, useRef, useState } from "react";
import css from "./menu.module.css";
import { position } from "./position.ts";

export interface MenuItem {
    label: string;
    icon?: ReactNode;
    /** A second line below the label. */
    note?: string;
    /** For a radio item: whether it is selected. */
    checked?: boolean;
    danger?: boolean;
    /** On the first item after a line: names the items up to the next line. */
    heading?: string | undefined;
    run: () => void;
}

interface MenuProps {
    /** Renders the menu's button with the given props. */
    trigger: (props: {
        "aria-haspopup": "menu";
        "aria-expanded": boolean;
        onClick: (event: { currentTarget: EventTarget }) => void;
    }) => ReactNode;
    label: string;
    /** `null` is a separator. A function is called when the menu opens. */
    items: readonly (MenuItem | null)[] | (() => readonly (MenuItem | null)[]);
    /** Which edges of the button and the menu are aligned. */
    align?: "start" | "end";
    /** Opens it at once, below this element. */
    openedBy?: HTMLElement;
    onClose?: () => void;
}

const STEPS: Record<string, number> = { ArrowDown: 1, ArrowUp: -1 };

/** A list of actions beside a button. Arrows move, a letter jumps, Escape and a click elsewhere close it. */
export function Menu({ trigger, label, items, align = "end", openedBy, onClose }: MenuProps) {
    const [anchor, setAnchor] = useState(() => openedBy?.getBoundingClientRect() ?? null);
    const list = useRef<HTMLDivElement>(null);
    const opener = useRef(openedBy ?? null);
    /** The time of the last outside click. If that was on the opener, it must not reopen the menu. */
    const closedAt = useRef(0);

    useLayoutEffect(() => {
        const element = list.current;
        if (!anchor || !element) return;
        element.showPopover?.();
        position(element, anchor, "below", align);
        // Options under a heading are secondary, so the focus does not start there.
        const chosen = element.querySelector<HTMLElement>(":scope > [aria-checked=true]");
        (chosen ?? element.querySelector<HTMLElement>("button"))?.focus();
    }, [anchor, align]);

    const close = () => {
        setAnchor(null);
        opener.current?.focus();
        onClose?.();
    };
    const onKeyDown = (event: KeyboardEvent) => {
        const entries = [...(list.current?.querySelectorAll<HTMLElement>("button") ?? [])];
        const at = entries.indexOf(document.activeElement as HTMLElement);
        const { key } = event;
        const step = STEPS[key];
        const begins = (entry: HTMLElement) => entry.textContent?.trim().toLocaleLowerCase().startsWith(key);
        if (step) entries.at((at + step) % entries.length)?.focus();
        else if (key === "Home") entries[0]?.focus();
        else if (key === "End") entries.at(-1)?.focus();
        else if (key === "Escape" || key === "Tab") close();
        else if (key.length === 1 && key !== " " && !event.ctrlKey && !event.metaKey)
            [...entries.slice(at + 1), ...entries].find(begins)?.focus();
        else return;
        event.preventDefault();
        event.stopPropagation();
    };
    return (
        <>
            {trigger({
                "aria-haspopup": "menu",
                "aria-expanded": anchor !== null,
                onClick: (event) => {
                    if (anchor || performance.now() - closedAt.current < 200) {
                        setAnchor(null);
                        return;
                    }
                    opener.current = event.currentTarget as HTMLElement;
                    setAnchor(opener.current.getBoundingClientRect());
                },
            })}
            {anchor && (
                <div
                    ref={list}
                    popover="auto"
                    role="menu"
                    tabIndex={-1}
                    aria-label={label}
                    className={css.menu}
                    onToggle={(event) => {
                        if ((event as unknown as ToggleEvent).newState !== "closed") return;
                        closedAt.current = performance.now();
                        setAnchor(null);
                        onClose?.();
                    }}
                    onKeyDown={onKeyDown}
                >
                    {groupsOf(typeof items === "function" ? items() : items).map((group, at) => (
                        <Fragment key={group[0]?.label}>
                            {at > 0 && <hr />}
                            <Group items={group} onChoose={close} />
                        </Fragment>
                    ))}
                </div>
            )}
        </>
    );
}

function groupsOf(items: readonly (MenuItem | null)[]): MenuItem[][] {
    const groups: MenuItem[][] = [[]];
    for (const item of items) {
        if (item) groups.at(-1)?.push(item);
        else groups.push([]);
    }
    return groups.filter((group) => group.length);
}

function Group({ items, onChoose }: { items: readonly MenuItem[]; onChoose: () => void }) {
    const buttons = items.map((item) => (
        // biome-ignore lint/a11y/useAriaPropsSupportedByRole: only an item that can be checked has it
        <button
            key={item.label}
            type="button"
            role={item.checked === undefined ? "menuitem" : "menuitemradio"}
            aria-checked={item.checked}
            className={item.danger ? css.danger : ""}
            onClick={() => {
                onChoose();
                item.run();
            }}
        >
            {item.icon}
            <span className={css.label}>
                {item.label}
                {item.note && <small>{item.note}</small>}
            </span>
            {item.checked && <Check size={16} className={css.check ?? ""} />}
        </button>
    ));
    const heading = items[0]?.heading;
    if (!heading) return buttons;
    return (
        <fieldset className={css.group}>
            <legend>{heading}</legend>
            {buttons}
        </fieldset>
    );
}
