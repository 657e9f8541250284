/** Display preferences, stored in this browser only. */

import { useSyncExternalStore } from "react";
import { load, save } from "./storage.ts";
import { createStore } from "./store.ts";

export interface Preferences {
    theme: "system" | "light" | "dark";
    density: "cosy" | "compact";
    /** Percent of the usual size of text. */
    textSize: number;
    language: string;
    /** Ask the browser to show notifications. */
    notify: boolean;
    /** The composer's mode: highlighted Markdown, plain Markdown or rich text. */
    writing: "markdown" | "plain" | "rich";
    /** Width of the pane beside the messages. */
    paneWidth: number;
    /** Width of the room list; 0 lets it follow the window. */
    listWidth: number;
}

const DEFAULTS: Preferences = {
    theme: "system",
    density: "cosy",
    textSize: 100,
    language: "",
    notify: false,
    writing: "markdown",
    paneWidth: 340,
    listWidth: 0,
};

const current = createStore(load("preferences", DEFAULTS));

export const preferences = current.get;

export function setPreferences(change: Partial<Preferences>): void {
    const chosen = { ...current.get(), ...change };
    save("preferences", chosen);
    const { dataset, style } = document.documentElement;
    if (chosen.theme === "system") delete dataset.theme;
    else dataset.theme = chosen.theme;
    dataset.density = chosen.density;
    style.setProperty("--text-size", String(chosen.textSize / 100));
    current.set(chosen);
}

export const usePreferences = (): Preferences => useSyncExternalStore(current.subscribe, current.get);
