import type { ListedThread, Room } from "@hubbub/sdk";
import { cleanup, render, screen } from "@testing-library/preact";
import { expect, test } from "vitest";
import { click, node, page, show, textsOf, type } from "@/testing/views.ts";
import { Forum } from "./forum.tsx";
import { NewPost } from "./new-post.tsx";

function post(name: string, more: Partial<ListedThread> = {}): ListedThread {
    const { seq } = node.log.say("A question", "yuki");
    const room = { id: name, name, parent: { room: "r", seq } };
    return { room, message: node.log.messages().at(-1), following: false, read: 0, ...more } as ListedThread;
}

test("new post keeps its title when it is closed", async () => {
    const form = () => <NewPost forum={{ id: "r" } as Room} />;
    await show(form());
    type(screen.getByLabelText("Title"), "Which knot?");
    cleanup();
    render(form());
    expect(screen.getByLabelText<HTMLInputElement>("Title").value).toBe("Which knot?");
});

test("similar posts are looked up once typing pauses", async () => {
    const calls = node.on("GET /v1/rooms/r/similar-posts", () => page([post("Knots")]));
    await show(<NewPost forum={{ id: "r" } as Room} />);
    for (const title of ["Wh", "Which", "Which knot "]) type(screen.getByLabelText("Title"), title);
    expect((await screen.findByRole("link", { name: /Knots/ })).getAttribute("href")).toBe("/rooms/r/thread/Knots");
    expect(calls.map(({ query }) => query.title)).toEqual(["Which knot"]);
});

test("forum with required tags prompts for one", async () => {
    await show(<NewPost forum={{ id: "r", tags: ["bug"], require_tag: true } as Room} />);
    await click("button", "Post");
    expect(await screen.findByText("Choose at least one tag.")).toBeTruthy();
});

test("cards mark new posts, and new replies only in visited posts", async () => {
    const posts = [post("ignored", { new_replies: 7 }), post("opened", { read: 4, new_replies: 2 }), post("fresh")];
    node.read = 2;
    node.on("GET /v1/rooms/r/threads", () => page(posts));
    await show(<Forum room="r" details={undefined} open={undefined} />);
    await screen.findByText("2 new");
    expect(textsOf("link")).toEqual(["ignored", "opened, unread", "fresh, unread"]);
    expect(screen.getByRole("link", { name: /opened/ }).getAttribute("href")).toBe("/rooms/r/thread/opened/5");
});
