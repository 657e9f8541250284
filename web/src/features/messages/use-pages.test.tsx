import type { History } from "@hubbub/sdk";
import { act, renderHook } from "@testing-library/preact";
import { expect, onTestFinished, test, vi } from "vitest";
import { client } from "@/lib/client.ts";
import { Log } from "../../../packages/sdk/test/log.ts";
import { usePages } from "./use-pages.ts";

/** A list that is scrolled to its start, with a request for older messages in flight. */
function startPaging() {
    const log = new Log();
    for (let count = 1; count <= 300; count++) log.say(`message ${count}`, "yuki");
    const { timelines } = client;
    const responses: (() => void)[] = [];
    /** The `before` of each request for a page. */
    const requests: number[] = [];
    const call = vi.spyOn(client.api, "call").mockImplementation((_, path) => {
        const before = Number(new URL(path, location.origin).searchParams.get("before"));
        if (!before) return new Promise(() => {});
        requests.push(before);
        return new Promise((resolve) => responses.push(() => resolve(log.page({ before }))));
    });
    const showBefore = (before: number) =>
        timelines.apply("r", { type: "window", page: log.page({ before }) as History, anew: true });
    showBefore(301);
    const scroller = { current: { scrollTop: 0, scrollHeight: 9_000, clientHeight: 600 } as HTMLElement };
    const { result, rerender, unmount } = renderHook(() => usePages("r", timelines.get("r"), scroller));
    onTestFinished(() => {
        unmount();
        timelines.reset();
        call.mockRestore();
    });
    return {
        requests,
        scroll: () => result.current.loadIfNeeded(),
        jumpBefore(seq: number) {
            showBefore(seq);
            rerender();
        },
        async respond() {
            responses.shift()?.();
            await act(() => new Promise((resolve) => setTimeout(resolve)));
        },
    };
}

test("paging continues after a jump discards the page in flight", async () => {
    const { requests, jumpBefore, respond } = startPaging();
    jumpBefore(151);
    await respond();
    expect(requests).toEqual([251, 101]);
});

test("scrolling during a request loads no further page before the first is rendered", async () => {
    const { requests, scroll, respond } = startPaging();
    scroll();
    await respond();
    expect(requests).toEqual([251]);
});
