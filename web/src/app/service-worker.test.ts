// @vitest-environment node
/** `public/sw.js` in a browser whose storage holds a number of files, or is broken. */

import { readFileSync } from "node:fs";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";

const ORIGIN = "http://node";
const SOURCE = readFileSync(new URL("../../public/sw.js", import.meta.url), "utf8");

type RequestLike = string | { url: string };
const pathOf = (request: RequestLike) => new URL(typeof request === "string" ? request : request.url, ORIGIN).pathname;

function browser(filesMax: number) {
    const server = { build: "one", isUp: true, isStorageBroken: false };
    const builds = new Map<string, Map<string, string>>();
    const fetch = async (request: RequestLike) => {
        if (!server.isUp) throw new TypeError("offline");
        const path = pathOf(request);
        if (path !== "/") return new Response(path === "/parts.json" ? "[]" : `file ${path}`);
        return new Response(`<script src="/assets/${server.build}.js">`, { headers: { "content-type": "text/html" } });
    };
    const open = (name: string) => {
        const files = builds.get(name) ?? new Map<string, string>();
        builds.set(name, files);
        const put = async (request: RequestLike, answer: Response) => {
            const count = [...builds.values()].reduce((sum, build) => sum + build.size, 0);
            if (count >= filesMax) throw new DOMException("full", "QuotaExceededError");
            files.set(pathOf(request), await answer.text());
        };
        const match = async (request: RequestLike) =>
            files.has(pathOf(request)) ? new Response(files.get(pathOf(request))) : undefined;
        const addAll = (paths: string[]) => Promise.all(paths.map(async (path) => put(path, await fetch(path))));
        return { put, match, addAll };
    };
    const unlessBroken = (use: (name: string) => unknown) => async (name: string) => {
        if (server.isStorageBroken) throw new DOMException("broken", "UnknownError");
        return use(name);
    };
    const caches = {
        open: unlessBroken(open),
        keys: unlessBroken(() => [...builds.keys()]),
        has: unlessBroken((name) => builds.has(name)),
        delete: unlessBroken((name) => builds.delete(name)),
    };
    const listeners = new Map<string, (event: object) => void>();
    const self = { addEventListener: listeners.set.bind(listeners), skipWaiting() {} };
    runInNewContext(SOURCE, { self, caches, fetch, URL, setTimeout() {}, location: { origin: ORIGIN }, navigator: {} });

    /** Dispatches an event, awaits all of its work, and returns the response's text. */
    async function dispatch(type: string, path = "/") {
        const work: Promise<unknown>[] = [];
        let answer: Promise<Response> | undefined;
        listeners.get(type)?.({
            request: { method: "GET", mode: path === "/" ? "navigate" : "cors", url: ORIGIN + path },
            respondWith: (given: Promise<Response>) => (answer = given),
            waitUntil: (promise: Promise<unknown>) => work.push(promise),
        });
        const response = await answer;
        await Promise.all(work);
        return response?.text();
    }
    return { server, install: () => dispatch("install"), ask: (path: string) => dispatch("fetch", path) };
}

test("chunk is served when the cache is full", async () => {
    const { install, ask } = browser(2);
    await install();
    expect(await ask("/assets/later.js")).toBe("file /assets/later.js");
});

test("new build evicts the old one when only one fits", async () => {
    const { server, install, ask } = browser(2);
    await install();
    server.build = "two";
    await ask("/");
    server.isUp = false;
    expect([await ask("/"), await ask("/assets/two.js")]).toEqual([
        '<script src="/assets/two.js">',
        "file /assets/two.js",
    ]);
});

test("broken cache fails neither installation nor requests", async () => {
    const { server, install, ask } = browser(10);
    server.isStorageBroken = true;
    await install();
    expect([await ask("/"), await ask("/assets/one.js")]).toEqual([
        '<script src="/assets/one.js">',
        "file /assets/one.js",
    ]);
});
