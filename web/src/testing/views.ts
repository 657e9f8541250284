/**
 * Support for tests that draw a view: the page's real client, signed in to a fresh fake node in each test.
 *
 * Each feature tests its views in one `views.test.tsx`, because every test file imports its modules anew.
 * Import this module before the view, so that the view gets the doubles of `libraries.tsx`.
 */

import { MessageChannel } from "node:worker_threads";
import { cleanup, configure, fireEvent, render, screen } from "@testing-library/preact";
import type { ReactElement } from "react";
import { afterEach, beforeEach, vi } from "vitest";
import { client } from "@/lib/client.ts";
import { hurry } from "@/lib/deferred.ts";
import { mayLoadMore } from "@/lib/soon.ts";
import { chooseLanguage } from "@/lib/text/language.ts";
import { FakeNode } from "./fake-node.ts";

export { ME, page, refusal, user } from "./fake-node.ts";

vi.mock("lucide-react", async () => (await import("./libraries.tsx")).lucide);
vi.mock("virtua", async () => (await import("./libraries.tsx")).virtua);
vi.mock("wouter", async () => (await import("./libraries.tsx")).wouter);

// Waits end as soon as their condition holds; the limit only matters on a slow machine.
configure({ asyncUtilTimeout: 20_000 });
// By default, every unsuccessful poll of a wait formats the whole page for its error message.
configure({ getElementError: (message) => new Error(message ?? "") });

export let node = new FakeNode();

// happy-dom has none.
vi.stubGlobal("MessageChannel", MessageChannel);
vi.stubGlobal("fetch", (url: string, init: RequestInit) => node.fetch(url, init));
vi.stubGlobal("WebSocket", function WebSocket() {
    return node.connect();
});

beforeEach(() => {
    node = new FakeNode();
    localStorage.clear();
    history.replaceState(null, "", "/");
});

afterEach(async () => {
    cleanup();
    vi.useRealTimers();
    await client.leave();
});

/** Connects the client, waits until it has read the community, and draws the view. */
export async function show(view: ReactElement) {
    await chooseLanguage("en");
    mayLoadMore();
    void hurry();
    client.api.useToken("token");
    client.start();
    await client.ready();
    return render(view);
}

/** Replaces the text of a field, as typing would. */
export function type(field: HTMLElement, value: string): void {
    field.focus();
    fireEvent.input(field, { target: { value } });
}

/** Presses keys on the element that has the focus. Enter in a field submits its form, as in a browser. */
export function press(...keys: string[]): void {
    for (const key of keys) {
        const target = document.activeElement ?? document.body;
        const isUnhandled = fireEvent.keyDown(target, { key });
        if (isUnhandled && key === "Enter" && target instanceof HTMLInputElement && target.form) {
            fireEvent.submit(target.form);
        }
    }
}

/** Clicks an element as soon as it is shown. */
export async function click(role: string, name: string | RegExp): Promise<void> {
    fireEvent.click(await screen.findByRole(role, { name }));
}

/** The texts of all elements with this role, in order. */
export const textsOf = (role: string): string[] =>
    screen.queryAllByRole(role).map(({ textContent }) => textContent ?? "");
