import type { ListedThread, User } from "@hubbub/sdk";
import { cleanup, screen, waitFor } from "@testing-library/preact";
import { useState } from "react";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { click, ME, node, page, press, show, textsOf, type, user } from "@/testing/views.ts";
import { CommandAnswer } from "./composer/command-answer.tsx";
import { runOrSend } from "./composer/commands.ts";
import EmojiPicker from "./emoji/emoji-picker.tsx";
import { chooseTone } from "./emoji/tones.ts";
import { ThreadCard } from "./lists/thread-card.tsx";
import { PeoplePicker } from "./person/people-picker.tsx";
import PersonCard from "./person/person-card.tsx";

describe("EmojiPicker", () => {
    async function showPicker() {
        const [onPick, onClose] = [vi.fn(), vi.fn()];
        await show(<EmojiPicker onPick={onPick} onClose={onClose} />);
        return { field: screen.getByRole<HTMLInputElement>("combobox", { name: "Find an emoji" }), onPick, onClose };
    }

    test("Enter picks the best match and ranks it first among recent emoji", async () => {
        const { field, onPick } = await showPicker();
        type(field, "anchor");
        expect(screen.getByText(":anchor:")).toBeTruthy();
        const [best] = textsOf("option");
        press("Enter");
        expect(onPick.mock.calls).toEqual([[best]]);
        cleanup();
        await showPicker();
        expect(textsOf("option")[0]).toBe(best);
    });

    test("left and right move between emoji only after the down arrow has entered the list", async () => {
        const { field, onPick } = await showPicker();
        press("ArrowRight");
        expect(field.getAttribute("aria-activedescendant")).toBeNull();
        press("ArrowDown", "ArrowRight", "ArrowRight", "Enter");
        expect(onPick.mock.calls).toEqual([["😂"]]);
    });

    test("open community's emoji are found by their name with colons", async () => {
        history.replaceState(null, "", "/rooms/r");
        node.on("GET /v1/communities/c/emoji", () => page([{ name: "ferris", image: "f" }]));
        const { field, onPick } = await showPicker();
        type(field, ":ferris:");
        await click("option", "ferris");
        expect(onPick.mock.calls).toEqual([[":ferris:"]]);
    });

    test("Escape first clears the search, then closes the picker", async () => {
        const { field, onClose } = await showPicker();
        type(field, "qqqq");
        expect(screen.getByText("No emoji matches “qqqq”.")).toBeTruthy();
        press("Escape");
        expect(field.value).toBe("");
        expect(onClose).not.toHaveBeenCalled();
        press("Escape");
        expect(onClose).toHaveBeenCalledOnce();
    });

    test("chosen skin tone is applied", async () => {
        onTestFinished(() => chooseTone(0));
        const { field, onPick } = await showPicker();
        await click("button", "Skin tone: Yellow");
        await click("button", "Dark");
        type(field, "thumbs up");
        await click("option", /^thumbs up/i);
        expect(onPick.mock.calls).toEqual([["👍🏿"]]);
    });
});

describe("PeoplePicker", () => {
    function Picker({ max }: { max: number }) {
        const [chosen, setChosen] = useState<readonly User[]>([]);
        const present = new Set(["lena"]);
        return (
            <PeoplePicker label="To" communities={["c"]} {...{ chosen, max }} onChange={setChosen} without={present} />
        );
    }

    async function showPicker(max: number) {
        node.people.push(ME, user("Lena"), user("Omar"), user("Yuki"), user("Zoe"));
        await show(<Picker max={max} />);
        await screen.findByText("@omar");
        return screen.getByRole("searchbox", { name: "To" });
    }

    const chosen = () => textsOf("listitem");

    test("members are offered, except the user and those who are already there", async () => {
        const field = await showPicker(3);
        const offered = () => screen.queryAllByText(/^@/).map(({ textContent }) => textContent);
        expect(offered()).toEqual(["@omar", "@yuki", "@zoe"]);
        type(field, "@yu");
        expect(offered()).toEqual(["@yuki"]);
        type(field, "nobody");
        await screen.findByText("No one in your communities matches this name.");
    });

    test("selection stops at the limit until a person is removed", async () => {
        await showPicker(2);
        await click("checkbox", /Omar/);
        await click("checkbox", /Yuki/);
        const zoe = screen.getByRole<HTMLInputElement>("checkbox", { name: /Zoe/ });
        expect(zoe.disabled).toBe(true);
        await click("button", "Remove Omar");
        expect(chosen()).toEqual(["Yuki"]);
        expect(zoe.disabled).toBe(false);
    });

    test("with a limit of one, a choice replaces the previous one", async () => {
        await showPicker(1);
        await click("radio", /Omar/);
        await click("radio", /Zoe/);
        expect(chosen()).toEqual(["Zoe"]);
    });

    test("entered names are added in the order of typing, and unknown ones are reported", async () => {
        const field = await showPicker(3);
        let answerZoe = () => {};
        const lookups = node.on("GET /v1/communities/c/members", async ({ query: { q } }) => {
            if (q === "zoe") await new Promise<void>((resolve) => (answerZoe = resolve));
            return page(node.people.filter(({ name }) => name === q).map((user) => ({ user })));
        });
        for (const name of ["zoe", "xavier", "omar"]) {
            type(field, name);
            press("Enter");
        }
        await waitFor(() => expect(lookups.map(({ query }) => query.q)).toContain("omar"));
        answerZoe();
        await waitFor(() => expect(chosen()).toEqual(["Zoe", "Omar"]));
        expect(screen.getByText(/^Not added: xavier\./)).toBeTruthy();
    });
});

test("command shows pending, then timeout, and accepts a late response", async () => {
    node.on("GET /v1/communities/c/commands", () => page([{ name: "tide", bot: "bot" }]));
    node.on("POST /v1/rooms/r/commands", () => null);
    await show(<CommandAnswer room="r" />);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldAdvanceTime: true });
    runOrSend("r", "/tide now", () => {});
    await screen.findByText(/Waiting for an answer to .*tide/);
    vi.advanceTimersByTime(10_000);
    await screen.findByText(/The bot may be offline/);
    node.push({ ev: "command_answer", room: "r", bot: "bot", name: "tide", text: "At noon" });
    await screen.findByText("At noon");
});

test("thread's card draws its community's emoji, also outside that community", async () => {
    node.on("GET /v1/communities/c/emoji", () => page([{ name: "ferris", image: "f" }]));
    const room = { id: "t", name: "Hello :ferris:", parent: { room: "r" } };
    const thread = {
        room,
        message: { by: "me", text: "Bye :ferris:", files: [], ts: ME.created_at },
        active_at: ME.created_at,
    };
    await show(<ThreadCard thread={thread as unknown as ListedThread} />);
    await waitFor(() => expect(screen.getAllByAltText(":ferris:")).toHaveLength(2));
});

test("imported person's card offers a claim instead of a conversation", async () => {
    node.people.push(user("Bo"));
    node.list.details = { owner: "other" };
    node.on("GET /v1/communities/c/members/bo", () => ({ user: user("Bo"), roles: [], imported: true }));
    await show(<PersonCard user="bo" room="r" opener={document.body} />);
    await screen.findByText("This is me");
    expect(screen.queryByText("Message")).toBeNull();
    expect(screen.queryByText("@bo")).toBeNull();
});
