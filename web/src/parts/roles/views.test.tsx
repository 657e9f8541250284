import { renderHook, screen, waitFor } from "@testing-library/preact";
import { expect, test } from "vitest";
import { click, ME, node, page, refusal, show, user } from "@/testing/views.ts";
import { client, SourceRoom } from "../../lib/client.ts";
import { PersonName } from "../person/person-name.tsx";
import { AuthorName } from "./author-name.tsx";
import { useAuthorColours } from "./colours.ts";
import { themedColour } from "./legible.ts";
import { nameColours } from "./name-colours.ts";
import { OwnRoles } from "./own-roles.tsx";

const role = (id: string, position: number, colour: string | null) => ({
    id,
    name: id,
    position,
    colour,
    permissions: "0",
});

test("nickname applies only in the rooms of its community, and follows a change", async () => {
    node.people.push({ ...user("Bo"), nicknames: { c: "Bosun" } });
    const nameIn = (room: string) => (
        <SourceRoom value={room}>
            <PersonName id="bo" />
        </SourceRoom>
    );
    const { container } = await show(
        <p>
            {nameIn("r")}, {nameIn("elsewhere")}
        </p>,
    );
    await waitFor(() => expect(container.textContent).toBe("Bosun, Bo"));
    client.people.learn([{ ...user("Bo"), nicknames: { c: "Cook" } }]);
    await waitFor(() => expect(container.textContent).toBe("Cook, Bo"));
});

test("authors have the colour of their highest coloured role, also beyond the top of the member list", async () => {
    node.list.roles = [role("low", 1, "#00ff00"), role("mid", 2, "#ff0000"), role("top", 3, null)];
    for (const author of ["yuki", "omar", "gone"]) node.log.say("hello", author);
    node.on("GET /v1/rooms/r/member-list", () => ({ members: [{ user: user("Yuki"), roles: ["low", "mid", "top"] }] }));
    const lookUps = node.on("GET /v1/communities/c/members", () => page([{ user: user("Omar"), roles: ["low"] }]));
    await show(<p />);
    client.timelines.open("r");
    await waitFor(() => expect(client.timelines.get("r").messages).toHaveLength(3));
    renderHook(() => useAuthorColours("r"));
    await waitFor(() =>
        expect(nameColours.get()).toEqual({ "c yuki": themedColour("#ff0000"), "c omar": themedColour("#00ff00") }),
    );
    expect(lookUps.map(({ query }) => query.ids)).toEqual(["omar,gone"]);
});

test("names outside the open room get their colours by one request", async () => {
    node.list.roles = [role("crew", 1, "#00ff00")];
    const lookUps = node.on("GET /v1/communities/c/members", () => page([{ user: user("Ines"), roles: ["crew"] }]));
    await show(
        <SourceRoom value="r">
            <AuthorName id="ines" />
            <AuthorName id="jo" />
            <AuthorName id="ines" />
        </SourceRoom>,
    );
    renderHook(() => useAuthorColours(""));
    await waitFor(() => expect(nameColours.get()["c ines"]).toBe(themedColour("#00ff00")));
    expect(lookUps.map(({ query }) => query.ids)).toEqual(["ines,jo"]);
});

test("role that the server refuses is unticked again, with the reason", async () => {
    node.on("GET /v1/communities/c/members/me", () => ({ user: ME, roles: [] }));
    node.on("PUT /v1/communities/c/members/me/roles/crew", () => refusal(403, "forbidden", "you are timed out"));
    await show(<OwnRoles community="c" roles={[role("crew", 1, null)]} />);
    await click("checkbox", "crew");
    await screen.findByText("You are timed out.");
    await screen.findByRole("checkbox", { checked: false });
});

test("namesakes show their account names, and only staff of this community have the mark", async () => {
    node.people.push(
        { ...user("Mia"), staff_in: ["c"], namesake_in: ["c"] },
        { ...user("Eve"), nicknames: { c: "Mia" }, staff_in: ["other"], namesake_in: ["c"] },
    );
    const { container } = await show(
        <SourceRoom value="r">
            <AuthorName id="mia" />, <AuthorName id="eve" />
        </SourceRoom>,
    );
    await waitFor(() => expect(container.textContent).toBe("Mia@mia, Mia@eve"));
    expect(screen.getByRole("note", { name: "Staff" }).parentElement?.textContent).toBe("Mia@mia");
});
