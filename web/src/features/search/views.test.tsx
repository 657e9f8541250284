import type { SearchAnswer } from "@hubbub/sdk";
import { act, fireEvent, screen, waitFor } from "@testing-library/preact";
import type { ComponentProps } from "react";
import { describe, expect, test, vi } from "vitest";
import { typeAhead } from "@/lib/typed-ahead.ts";
import { focusRequests } from "@/parts/search/open-search.ts";
import { type Query, readQuery, writeQuery } from "@/parts/search/search-text.ts";
import { click, node, press, refusal, show, textsOf, type, user } from "@/testing/views.ts";
import { SearchField } from "./search-field.tsx";
import SearchPane from "./search-pane.tsx";

describe("SearchField", () => {
    async function showField(text = "", props: Partial<ComponentProps<typeof SearchField>> = {}) {
        const searches: string[] = [];
        const onLeave = vi.fn();
        await show(
            <SearchField
                query={readQuery(text)}
                wrong={null}
                describedBy={undefined}
                begin={{ current: () => {} }}
                onSearch={(query: Query) => searches.push(writeQuery(query))}
                onLeave={onLeave}
                {...props}
            />,
        );
        const field = screen.getByRole<HTMLInputElement>("combobox", { name: "Search messages" });
        return { field, searches, onLeave };
    }

    const chip = (name: string) => screen.getByRole("button", { name: new RegExp(`^${name}`) });

    test("typed filter becomes a chip, and Enter searches for the chip and the words", async () => {
        const { field, searches } = await showField();
        type(field, "has:link ");
        expect(chip("has: link")).toBeTruthy();
        expect(field.value).toBe("");
        type(field, "tide");
        press("Enter");
        expect(searches).toEqual(["has:link tide"]);
    });

    test("arrow keys move through the suggestions, and Enter takes the active one", async () => {
        const { field, searches } = await showField();
        type(field, "tide is:");
        expect(textsOf("option")).toHaveLength(3);
        press("ArrowDown");
        const active = screen.getByRole("option", { name: /^thread/, selected: true });
        expect(field.getAttribute("aria-activedescendant")).toBe(active.id);
        press("Enter");
        expect(searches).toEqual(["is:thread tide"]);
        expect(screen.queryByRole("listbox")).toBeNull();
    });

    test("Enter waits for the server to complete a name", async () => {
        node.people.push(user("Yuki Sato"));
        const { field, searches } = await showField();
        type(field, "from:yu");
        press("Enter");
        expect(searches).toEqual([]);
        await waitFor(() => expect(searches).toEqual(["from:yuki"]));
        expect(chip("from: Yuki Sato")).toBeTruthy();
    });

    test("keyboard reaches the chips and removes them", async () => {
        const { field, searches } = await showField("has:link is:pinned is:reply");
        field.focus();
        press("ArrowLeft", "ArrowLeft");
        expect(document.activeElement).toBe(chip("is: pinned"));
        press("ArrowRight", "ArrowRight");
        expect(document.activeElement).toBe(field);
        press("Backspace", "ArrowLeft", "ArrowLeft", "Delete");
        expect(searches).toEqual(["has:link is:pinned", "is:pinned"]);
        expect(document.activeElement).toBe(field);
    });

    test("date filter takes its day from the day picker", async () => {
        const { field, searches } = await showField();
        type(field, "tide -before:");
        await click("option", "Choose a day…");
        type(screen.getByLabelText("Day"), "2026-05-03");
        await click("button", "Apply");
        expect(searches).toEqual(["-before:2026-05-03 tide"]);
        expect(screen.queryByLabelText("Day")).toBeNull();
        expect(document.activeElement).toBe(field);
    });

    test("rejected query is marked until it is edited", async () => {
        const { field } = await showField("tide OR", { wrong: { from: 5, to: 7 } });
        expect(field.getAttribute("aria-invalid")).toBe("true");
        type(field, "tide OR ebb");
        expect(field.getAttribute("aria-invalid")).toBeNull();
    });

    test("text is left alone while an input method composes it", async () => {
        const { field } = await showField();
        fireEvent.input(field, { target: { value: "has:link " }, isComposing: true });
        expect(field.value).toBe("has:link ");
        fireEvent.compositionEnd(field);
        expect(field.value).toBe("");
        expect(chip("has: link")).toBeTruthy();
    });

    test("shortcut focuses the field, which takes the keys that were typed in the meantime", async () => {
        const { field, searches } = await showField();
        typeAhead();
        press(..."ebb", "Enter");
        await act(() => focusRequests.set(focusRequests.get() + 1));
        await waitFor(() => expect(searches).toEqual(["ebb"]));
        expect(document.activeElement).toBe(field);
    });

    test("down arrow leads to the results, and Clear empties the search", async () => {
        const { field, searches, onLeave } = await showField("has:link tide");
        field.focus();
        press("ArrowDown");
        expect(onLeave).toHaveBeenCalledOnce();
        await click("button", "Clear");
        expect(searches).toEqual([""]);
        expect(screen.queryByRole("button")).toBeNull();
    });
});

describe("SearchPane", () => {
    /** Results by Yuki in "general", numbered from 1. */
    function answer(texts: string[], more: Partial<SearchAnswer> = {}): SearchAnswer {
        const hit = { room: "r", by: "yuki", ts: "2026-05-03T12:00:00Z", score: 1, highlights: [] };
        return {
            items: texts.map((text, at) => ({ ...hit, seq: at + 1, text })),
            total: texts.length,
            users: [user("Yuki")],
            threads: [],
            corrections: [],
            counts: null,
            complete: true,
            indexed_through: {},
            next: null,
            ...more,
        };
    }

    /** The pane caches its searches, so each test needs a query of its own. */
    function showSearch(query: string) {
        history.replaceState(null, "", `/rooms/r/search?q=${encodeURIComponent(query)}`);
        return show(<SearchPane room="r" />);
    }

    const result = (text: string) => screen.findByRole("link", { name: new RegExp(text) });

    test("results are counted and grouped by room, and a click opens one beside the list", async () => {
        node.on("GET /v1/search", () => answer(["high tide", "low tide"]));
        await showSearch("tide");
        await result("Yuki.*high tide");
        expect(textsOf("status")).toEqual(["2 results"]);
        expect(screen.getAllByRole("heading", { name: /^#general/ })).toHaveLength(1);
        await click("link", /low tide/);
        expect(location.pathname + location.search).toBe("/rooms/r/search/2?q=tide");
        expect((await result("low tide")).getAttribute("aria-current")).toBe("true");
    });

    test("arrow keys lead from the field through the results and back", async () => {
        node.on("GET /v1/search", () => answer(["first ferry", "second ferry", "last ferry"]));
        await showSearch("ferry");
        const [first, last] = [await result("first ferry"), await result("last ferry")];
        const field = screen.getByRole("combobox");
        field.focus();
        press("ArrowDown");
        expect(document.activeElement).toBe(first);
        press("End");
        expect(document.activeElement).toBe(last);
        press("ArrowUp", "ArrowUp", "ArrowUp");
        await waitFor(() => expect(document.activeElement).toBe(field));
    });

    test("search without results offers to drop a filter", async () => {
        node.on("GET /v1/search", ({ query }) => answer(query.q === "canoe" ? ["a red canoe"] : []));
        await showSearch("has:link canoe");
        await screen.findByText("Try it without");
        screen
            .getAllByRole("button", { name: /^has: link/ })
            .at(-1)
            ?.click();
        await result("a red canoe");
        expect(location.search).toBe("?q=canoe");
    });

    test("query that the server rejects is explained at the field", async () => {
        node.on("GET /v1/search", () =>
            refusal(400, "bad_request", "`OR` needs two words", { field: "q", at: [5, 7] }),
        );
        await showSearch("boat OR");
        const alert = await screen.findByRole("alert");
        expect(alert.textContent).toContain("OR needs two words.");
        expect(screen.getByRole("combobox").getAttribute("aria-describedby")).toBe(alert.id);
    });

    test("failed search can be tried again", async () => {
        node.on("GET /v1/search", () => refusal(500, "internal", "broken"));
        await showSearch("buoy");
        await screen.findByRole("alert");
        node.on("GET /v1/search", () => answer(["green buoy"]));
        await click("button", "Try again");
        await result("green buoy");
        expect(screen.queryByRole("alert")).toBeNull();
    });

    test("message that is deleted leaves the results", async () => {
        node.on("GET /v1/search", () => answer(["old anchor", "new anchor"]));
        await showSearch("anchor");
        await result("old anchor");
        node.push(node.log.add("yuki", "message.deleted", { target: 1 }));
        await waitFor(() => expect(textsOf("status")).toEqual(["1 result"]));
        expect(screen.queryByRole("link", { name: /old anchor/ })).toBeNull();
    });
});
