import { type Invite, Right } from "@hubbub/sdk";
import { fireEvent, screen, waitFor } from "@testing-library/preact";
import { describe, expect, test, vi } from "vitest";
import { openDialog, openedDialog } from "@/parts/room/open-dialog.ts";
import { click, node, page, press, refusal, show, textsOf, type, user } from "@/testing/views.ts";
import InviteDialog from "./invite-dialog.tsx";
import QuickSwitcher from "./quick-switcher.tsx";
import { RoomContextMenu } from "./room-context-menu.tsx";
import { RoomList } from "./room-list.tsx";

describe("RoomList", () => {
    async function showList(permissions: bigint) {
        node.rooms.push({ id: "h", name: "harbour", category: "Shore" });
        node.list.details = { permissions: String(permissions) };
        await show(
            <RoomList top={null}>
                <RoomContextMenu />
            </RoomList>,
        );
    }

    test("manager adds a room to a category from its menu", async () => {
        await showList(1n << BigInt(Right.manageRoom));
        fireEvent.contextMenu(await screen.findByRole("button", { name: "Shore" }));
        await click("menuitem", "New room…");
        expect(openedDialog.get()).toEqual({ kind: "new-room", community: "c", category: "Shore" });
        openDialog(null);
    });

    test("member can only mark a category as read", async () => {
        await showList(0n);
        fireEvent.contextMenu(await screen.findByRole("button", { name: "Shore" }));
        expect(textsOf("menuitem")).toEqual(["Mark as read"]);
    });

    test("notification levels in a room's menu have a heading", async () => {
        await showList(0n);
        fireEvent.contextMenu(await screen.findByRole("link", { name: "harbour" }));
        expect(screen.getByRole("group", { name: "Notifications" }).textContent).toContain("Every message");
    });
});

describe("InviteDialog", () => {
    const INVITES = "/v1/communities/c/invites";
    const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString();

    function invite(code: string, fields: Partial<Invite> = {}): Invite {
        const times = { created_at: inHours(-1), expires_at: inHours(72) };
        return { code, roles: [], by: "me", community: "c", max_uses: null, uses: 0, ...times, ...fields };
    }

    const showDialog = () => show(<InviteDialog community="c" onClose={() => {}} />);
    const linkIs = (code: string) =>
        waitFor(() =>
            expect(screen.getByLabelText<HTMLInputElement>("Invite link").value).toBe(
                `${location.origin}/invite/${code}`,
            ),
        );

    test("existing invite is reused if it is the user's own, unlimited and not about to end", async () => {
        const unfit = [
            invite("theirs", { by: "yuki" }),
            invite("limited", { max_uses: 5 }),
            invite("ending", { expires_at: inHours(1) }),
        ];
        node.on(`GET ${INVITES}`, () => page([...unfit, invite("good")]));
        await showDialog();
        expect(screen.getByRole("dialog", { name: "Invite people to Sea" })).toBeTruthy();
        await linkIs("good");
        await click("button", "Copy");
        await screen.findByRole("button", { name: "Copied" });
        expect(await navigator.clipboard.readText()).toBe(`${location.origin}/invite/good`);
    });

    test("new link lasts a week, unless other limits are chosen", async () => {
        const created = node.on(`POST ${INVITES}`, ({ body }) =>
            body.max_uses ? invite("second", { max_uses: 5, expires_at: null }) : invite("first"),
        );
        await showDialog();
        await linkIs("first");
        fireEvent.change(screen.getByLabelText("Expires after"), { target: { value: "" } });
        fireEvent.change(screen.getByLabelText("Can be used"), { target: { value: "5" } });
        await click("button", "New link");
        await linkIs("second");
        expect(created.map(({ body }) => body)).toEqual([{ expires_in_s: 604_800 }, { max_uses: 5 }]);
        expect(screen.getByText("The link never expires. It works 5 times.")).toBeTruthy();
    });

    test("error replaces the link until a retry succeeds", async () => {
        node.on(`POST ${INVITES}`, () => refusal(403, "forbidden", "you may not invite people"));
        await showDialog();
        expect((await screen.findByRole("alert")).textContent).toContain("You may not invite people.");
        node.on(`POST ${INVITES}`, () => invite("late"));
        await click("button", "Try again");
        await linkIs("late");
    });

    test("retry keeps the chosen limits", async () => {
        node.on(`GET ${INVITES}`, () => page([invite("first")]));
        node.on(`POST ${INVITES}`, () => refusal(403, "forbidden", "you may not invite people"));
        await showDialog();
        await linkIs("first");
        fireEvent.change(screen.getByLabelText("Expires after"), { target: { value: "3600" } });
        fireEvent.change(screen.getByLabelText("Can be used"), { target: { value: "1" } });
        await click("button", "New link");
        await screen.findByRole("alert");
        const created = node.on(`POST ${INVITES}`, () => invite("second"));
        await click("button", "Try again");
        await linkIs("second");
        expect(created.map(({ body }) => body)).toEqual([{ expires_in_s: 3_600, max_uses: 1 }]);
    });
});

describe("QuickSwitcher", () => {
    async function showSwitcher() {
        node.rooms.push({ id: "h", name: "harbour" }, { id: "w", name: "weather" });
        const onClose = vi.fn();
        await show(<QuickSwitcher onClose={onClose} />);
        const field = screen.getByRole("combobox");
        field.focus();
        return { field, onClose };
    }

    const selected = () => screen.getByRole("option", { selected: true }).textContent;

    test("rooms are listed, and the arrow keys wrap around", async () => {
        await showSwitcher();
        const rooms = textsOf("option");
        expect(rooms.toSorted()).toEqual(["generalSea", "harbourSea", "weatherSea"]);
        press("ArrowUp");
        expect(selected()).toBe(rooms[2]);
        press("ArrowDown", "ArrowDown");
        expect(selected()).toBe(rooms[1]);
    });

    test("Enter opens the best match and closes the switcher", async () => {
        const { field, onClose } = await showSwitcher();
        type(field, "harb");
        press("Enter");
        await waitFor(() => expect(location.pathname).toBe("/rooms/h"));
        expect(onClose).toHaveBeenCalledOnce();
    });

    test("Enter waits for the server to find a person, then opens the conversation", async () => {
        node.people.push(user("Yuki"));
        const opened = node.on("POST /v1/dms", () => ({ id: "d", kind: "dm", name: "", community: null }));
        const { field } = await showSwitcher();
        type(field, "yuk");
        press("Enter");
        await waitFor(() => expect(location.pathname).toBe("/rooms/d"));
        expect(opened.map(({ body }) => body)).toEqual([{ users: ["yuki"] }]);
    });

    test("without a match, a search of the messages is offered", async () => {
        const { field } = await showSwitcher();
        type(field, "zzz");
        await screen.findByText("No results for “zzz”.");
        expect(selected()).toContain("Search messages for “zzz”");
    });

    test("Enter does not guess when the lookup of people fails", async () => {
        node.on("GET /v1/communities/c/members", () => refusal(500, "internal", "broken"));
        const { field, onClose } = await showSwitcher();
        type(field, "yuk");
        press("Enter");
        await screen.findByRole("listbox", { busy: false });
        await screen.findByText("No results for “yuk”.");
        expect(onClose).not.toHaveBeenCalled();
    });
});
