import { fireEvent, screen, waitFor } from "@testing-library/preact";
import { expect, test } from "vitest";
import { node, page, refusal, show, type, user } from "@/testing/views.ts";
import { bitOf } from "../../../parts/roles/permissions.ts";
import { queryOf, readFilters, writeFilters } from "./filters.ts";
import { Members } from "./members.tsx";

const C = "/v1/communities/c";

const press = async (label: string) => fireEvent.click(await screen.findByText(label));
const tick = async (name: string, shiftKey = false) =>
    fireEvent.click(await screen.findByLabelText(`Select ${name}`), { shiftKey });

/** The first page has five members, so that it is quick to draw. */
async function showMembers(count: number, search = "") {
    node.list.details = { permissions: String(bitOf("administrator")) };
    const reads = node.on(`GET ${C}/members`, ({ query }) => {
        const from = Number(query.cursor ?? 0);
        const to = Math.min(from ? from + 100 : 5, count);
        const members = Array.from({ length: to - from }, (_, at) => ({ user: user(`M${from + at}`), roles: [] }));
        return page(members, to < count ? String(to) : null);
    });
    history.replaceState(null, "", `/${search}`);
    await show(<Members id="c" permissions={{ isOwner: false, may: () => true }} />);
    return reads;
}

test("filters round-trip through the URL and default when invalid", () => {
    const filters = { q: "a&b 5%", sort: "name", role: "7", joined: "lastHour", status: "registered" } as const;
    expect(readFilters(writeFilters(filters))).toEqual(filters);
    expect(queryOf(filters, Date.parse("2030-01-01T12:00Z"))).toEqual({
        q: "a&b 5%",
        sort: "name",
        role: "7",
        joined_after: "2030-01-01T11:00:00.000Z",
        imported: false,
    });
    expect(writeFilters(readFilters("?sort=up&joined=never&status=lost"))).toBe("");
});

test("Shift selects a range, which is kept on the next page and dropped by a search", async () => {
    const reads = await showMembers(7);
    await tick("M3");
    await tick("M1", true);
    await press("Next page");
    await tick("M6");
    await screen.findByText("4 selected");
    await screen.findByText("Members 6 to 7");
    type(screen.getByLabelText("Find a member"), "m ");
    await waitFor(() => expect(reads.at(-1)?.query).toEqual({ q: "m", sort: "newest", limit: "100" }));
    expect(screen.queryByText(/selected$/)).toBeNull();
});

test("selecting all of 100,000 matches stops after ten pages", async () => {
    const reads = await showMembers(100_000, "?joined=lastHour");
    await tick("M0");
    await press("Select all matches");
    await screen.findByText("905 selected");
    expect(reads).toHaveLength(11);
});

test("bulk ban resumes at the failed batch and lists refusals", async () => {
    let calls = 0;
    const batches = node.on(`POST ${C}/member-actions`, ({ body }) => {
        const users = body.users as string[];
        if (++calls === 2) return refusal(403, "forbidden", "not now");
        if (calls > 2) return { done: users, refused: [] };
        return { done: users.slice(1), refused: [{ user: users[0], code: "forbidden", message: "they outrank you" }] };
    });
    await showMembers(130, "?joined=lastHour");
    await tick("M0");
    await press("Select all matches");
    await screen.findByText("130 selected");
    await press("Ban…");
    await press("Ban and delete");
    await screen.findByText("Not now.");
    await press("Ban and delete");
    expect((await screen.findByText("They outrank you.")).previousSibling?.textContent).toBe("M0");
    expect(batches.map(({ body }) => (body.users as string[]).length)).toEqual([100, 30, 30]);
    await screen.findByText("1 selected");
});
