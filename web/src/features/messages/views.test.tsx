import type { Seq } from "@hubbub/sdk";
import { Refusal } from "@hubbub/sdk";
import { fireEvent, screen, waitFor, within } from "@testing-library/preact";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { client } from "@/lib/client.ts";
import { click, node, page, press, show, type, user } from "@/testing/views.ts";
import { Calendar } from "./calendar.tsx";
import { MessageList } from "./message-list.tsx";

describe("MessageList", () => {
    async function showRoom(target: Seq | null = null) {
        node.people.push(user("Yuki"), user("Omar"));
        history.replaceState(null, "", target ? `/rooms/r/${target}` : "/rooms/r");
        await show(<MessageList room="r" target={target} />);
        onTestFinished(client.timelines.open("r"));
        return screen.findByRole("log", { name: "Messages in #general" });
    }

    /** More messages than the 50 of one page. */
    function fillRoom(): void {
        for (let count = 1; count <= 120; count++) node.log.say(`message ${count}`, "yuki");
    }

    const rowOf = async (text: string) => (await screen.findByText(text)).closest("article") as HTMLElement;
    const showsName = (row: HTMLElement, name: string) => within(row).queryByRole("button", { name }) !== null;

    test("empty room invites a first message", async () => {
        const list = await showRoom();
        expect(list.textContent).toContain("No messages yet.");
    });

    test("refused message can be edited, and is sent with its reply", async () => {
        node.log.say("first", "yuki");
        node.refusedText = "buy coins";
        await showRoom();
        client.send("r", "buy coins", 1);
        await click("button", "Edit");
        const send = vi.spyOn(client, "send");
        onTestFinished(() => send.mockRestore());
        await screen.findByRole("button", { name: "Save" });
        type(document.querySelector("article textarea") as HTMLElement, "buy rope");
        await click("button", "Save");
        await waitFor(() => expect(screen.queryByText("buy coins")).toBeNull());
        expect(send.mock.calls[0]?.slice(0, 3)).toEqual(["r", "buy rope", 1]);
    });

    test("consecutive messages of one author share a name", async () => {
        node.log.say("first", "yuki");
        node.log.say("second", "yuki");
        node.log.say("third", "omar");
        await showRoom();
        expect(showsName(await rowOf("first"), "Yuki")).toBe(true);
        expect(showsName(await rowOf("second"), "Yuki")).toBe(false);
        expect(showsName(await rowOf("third"), "Omar")).toBe(true);
    });

    test("New line is above the first unread message, which repeats the author's name", async () => {
        node.log.say("seen", "yuki");
        node.log.say("unseen", "yuki");
        node.read = 1;
        const list = await showRoom();
        expect(list.textContent).toMatch(/seen.*New.*unseen/);
        expect(showsName(await rowOf("unseen"), "Yuki")).toBe(true);
    });

    test("jump is offered when the first unread message is not loaded, until it is dismissed", async () => {
        fillRoom();
        node.read = 3;
        await showRoom();
        const offer = await screen.findByText("Jump to first unread");
        fireEvent.click(screen.getByLabelText("Close"));
        expect(offer.isConnected).toBe(false);
    });

    test("new messages appear and deleted ones disappear", async () => {
        node.log.say("wrong room", "yuki");
        await showRoom();
        node.push(node.log.say("hello", "omar"));
        node.push(node.log.add("yuki", "message.deleted", { target: 1 }));
        await rowOf("hello");
        await waitFor(() => expect(screen.queryByText("wrong room")).toBeNull());
    });

    test("notice is shown between the messages it happened between", async () => {
        node.log.say("before", "yuki");
        node.log.add("omar", "message.pinned", { target: 1 });
        node.log.say("after", "yuki");
        node.on("GET /v1/rooms/r/events", ({ query }) => page(node.log.events.slice(Number(query.after))));
        const list = await showRoom();
        await waitFor(() => expect(list.textContent).toMatch(/before.*Omar pinned.*after/));
    });

    test("URL beyond the end of the room opens its end", async () => {
        node.log.say("last", "yuki");
        const list = await showRoom(999);
        await waitFor(() => expect(list.querySelector("[data-flashed]")?.textContent).toContain("last"));
    });

    test("message URL follows a move discovered after loading", async () => {
        const moved_to = { room: "other", seq: 7 };
        node.rooms.push({ id: "other", name: "ropes" });
        node.on("GET /v1/rooms/other/messages/7", () => moved_to);
        node.log.say("Which rope?", "yuki");
        await showRoom(1);
        await rowOf("Which rope?");
        node.push({
            ...node.log.add("omar", "message.deleted", { target: 1, moved_to }),
            ts: "2020-01-01T00:00:00.000Z",
        });
        await waitFor(() => expect(location.pathname).toBe("/rooms/other/7"));
    });

    test("URL opens the list at its message, and sending a message returns to the present", async () => {
        fillRoom();
        await showRoom(10);
        await rowOf("message 10");
        expect(screen.queryByText("message 120")).toBeNull();
        client.send("r", "back again");
        await rowOf("message 120");
        await rowOf("back again");
        expect(location.pathname).toBe("/rooms/r");
    });
});

describe("Calendar", () => {
    /** Today is 20 May 2026, and the calendar opens at 13 May. */
    async function showCalendar(onPick = vi.fn(async (_: Date) => {})) {
        vi.setSystemTime(new Date(2026, 4, 20, 12));
        await show(<Calendar shown={new Date(2026, 4, 13, 9)} onPick={onPick} />);
        return onPick;
    }

    const button = (name: string | RegExp) => screen.getByRole<HTMLButtonElement>("button", { name });
    const focusedDay = () => document.activeElement?.getAttribute("aria-label");

    test("arrow keys move by days and weeks, and Page Up by months", async () => {
        await showCalendar();
        expect(focusedDay()).toBe("Wednesday, May 13, 2026");
        press("ArrowLeft", "ArrowUp");
        expect(focusedDay()).toBe("Tuesday, May 5, 2026");
        press("PageUp");
        expect(focusedDay()).toBe("Wednesday, April 1, 2026");
        expect(screen.getByText("April 2026")).toBeTruthy();
    });

    test("in a right-to-left layout, the left arrow moves to the next day", async () => {
        await showCalendar();
        document.dir = "rtl";
        onTestFinished(() => {
            document.dir = "ltr";
        });
        press("ArrowLeft");
        expect(focusedDay()).toBe("Thursday, May 14, 2026");
    });

    test("days after today cannot be reached", async () => {
        await showCalendar();
        expect(button(/May 21/).disabled).toBe(true);
        expect(button("Next month").disabled).toBe(true);
        press("ArrowDown", "ArrowDown");
        expect(document.activeElement).toBe(screen.getByRole("button", { current: "date" }));
        press("ArrowLeft");
        expect(focusedDay()).toBe("Tuesday, May 19, 2026");
    });

    test("click picks the start of a day, and blocks further clicks while it loads", async () => {
        const onPick = await showCalendar();
        await click("button", "Previous month");
        await click("button", /April 30/);
        expect(onPick.mock.calls).toEqual([[new Date(2026, 3, 30)]]);
        expect(button("Jump to first message").disabled).toBe(true);
    });

    test("failed jump says why, and another day can be picked", async () => {
        await showCalendar(vi.fn().mockRejectedValue(new Refusal({ code: "offline", message: "" })));
        await click("button", "Jump to first message");
        expect((await screen.findByRole("alert")).textContent).toContain("The server cannot be reached.");
        expect(button(/May 12/).disabled).toBe(false);
    });
});
