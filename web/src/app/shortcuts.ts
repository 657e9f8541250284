/** Keys that work everywhere in the chat. They are listed in keyboard-help.tsx. */

import { isUnread } from "@hubbub/sdk";
import { useEffect } from "react";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { opensSearch, opensSwitcher, takeOpeningKey } from "@/lib/early-shortcuts.ts";
import { focusComposer, focusRoomComposer } from "@/lib/focus-composer.ts";
import { levelOf } from "@/lib/notification-levels.ts";
import { routes } from "@/lib/routes.ts";
import { tempField } from "@/lib/temp-field.ts";
import { takeTyped } from "@/lib/typed-ahead.ts";
import { openDialog, openedDialog } from "@/parts/room/open-dialog.ts";
import { takeFind } from "@/parts/search/open-search.ts";
import { moveByArrows } from "@/ui/arrow-keys.ts";

export function useShortcuts(): void {
    useEffect(() => {
        addEventListener("keydown", onKeyDown);
        const early = takeOpeningKey();
        if (early && !follow(early)) takeTyped();
        return () => removeEventListener("keydown", onKeyDown);
    }, []);
}

function onKeyDown(event: KeyboardEvent): void {
    if (event.defaultPrevented) return;
    const list = document.activeElement?.closest("nav[data-region]");
    if (list) moveByArrows(event, list);
    if (follow(event)) event.preventDefault();
    else catchLetter(event);
}

/** Focuses the nearest composer when a letter is typed outside any control. The browser then inserts it. */
function catchLetter({ key, ctrlKey, metaKey, altKey }: KeyboardEvent): void {
    if (key.length > 1 || key === " " || ctrlKey || metaKey || altKey) return;
    const thread = document.querySelector<HTMLElement>("[data-region=pane] [data-composer]");
    const focused = document.activeElement;
    const isAtThread = focused === thread?.closest("section") || focused?.matches("a[href*='/thread/']");
    if (focused !== document.body && !(thread && isAtThread)) return;
    // Prefer the open thread's composer, so that a reply does not go to the whole room.
    if (thread) focusComposer(thread.dataset.composer ?? "");
    else if (!tempField.get() && !location.pathname.includes("/thread/")) focusRoomComposer();
}

/** Runs the key's shortcut. Returns whether there was one. */
function follow(event: KeyboardEvent): boolean {
    const { key, altKey, ctrlKey, metaKey, shiftKey } = event;
    if (opensSwitcher(event)) toggleDialog("switcher");
    else if ((ctrlKey || metaKey) && !altKey && !shiftKey && key === "/") toggleDialog("help");
    else if (document.querySelector("dialog:modal")) return false;
    else if (opensSearch(event)) return takeFind();
    else if (key === "F6") moveToRegion(shiftKey ? -1 : 1);
    else if (altKey && !ctrlKey && !metaKey && key === "ArrowDown") moveToRoom(1, shiftKey);
    else if (altKey && !ctrlKey && !metaKey && key === "ArrowUp") moveToRoom(-1, shiftKey);
    else return false;
    return true;
}

function toggleDialog(kind: "switcher" | "help"): void {
    const open = openedDialog.get();
    if (open?.kind === kind) openDialog(null);
    else if (!document.querySelector("dialog:modal")) openDialog({ kind });
}

/** Reads the rooms from the DOM, to follow their visible order. */
function moveToRoom(step: number, isForUnread: boolean): void {
    const links = [...document.querySelectorAll<HTMLAnchorElement>("[data-region=rooms] a[href^='/rooms/']")];
    const at = links.findIndex((link) => link.ariaCurrent === "page");
    const others = step > 0 ? [...links.slice(at + 1), ...links.slice(0, Math.max(at, 0))] : before(links, at);
    const next = others.find((link) => !isForUnread || "unread" in link.dataset);
    const path = next?.getAttribute("href") ?? (isForUnread ? unreadElsewhere() : null);
    if (path) navigate(path);
}

const before = <T>(items: readonly T[], at: number): T[] => [
    ...items.slice(0, Math.max(at, 0)).reverse(),
    ...items.slice(at + 1).reverse(),
];

function unreadElsewhere(): string | null {
    const rooms = [...client.state.rooms.get().values()];
    const isNews = (id: string) => levelOf(id) !== "none" && !location.pathname.startsWith(routes.room(id));
    const room = rooms.find((one) => isUnread(one) && !one.request && one.kind !== "thread" && isNews(one.id));
    return room ? routes.room(room.id) : null;
}

/** Focus targets within a region, in order of preference. */
const FOCUS_TARGETS = [
    "[aria-current=page]",
    "textarea, [contenteditable=true]",
    "[role=log] [tabindex='0'], [role=log][tabindex='0']",
    "[aria-current]",
    "input, a[href], button:not([role=separator])",
    "[tabindex]",
];

function moveToRegion(step: number): void {
    const all = [...document.querySelectorAll<HTMLElement>("[data-region]")];
    const regions = all.filter((region) => region.offsetParent !== null);
    const at = regions.findIndex((region) => region.contains(document.activeElement));
    const from = at < 0 && step < 0 ? 0 : at;
    for (let tried = 1; tried <= regions.length; tried++) {
        const region = regions.at((from + step * tried) % regions.length);
        if (region && enter(region)) return;
    }
}

function enter(region: HTMLElement): boolean {
    for (const entry of FOCUS_TARGETS) {
        const target = [...region.querySelectorAll<HTMLElement>(entry)].find((element) => element.offsetParent);
        target?.focus();
        if (target && document.activeElement === target) return true;
    }
    return false;
}
