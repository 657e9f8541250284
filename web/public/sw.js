/**
 * Lets the page start without a connection, and brings its parts from the disk.
 *
 * What is kept follows the page itself: when the server gives another one than before, its files are fetched and kept
 * beside those of the last, which open tabs may still ask for. So no version waits to be let in, and none gets stuck.
 * Nothing of `/v1` passes through here.
 *
 * Failure: a storage that is full, broken or forbidden keeps nothing. No answer waits for it or fails with it.
 */

const PAGE = "/";
/** Builds whose files are kept: the newest, and the one before. */
const BUILDS_MAX = 2;
/** A server that is slower than this is taken for one that is away. */
const PATIENCE_MS = 4_000;
const NO_ADDRESS = /^\/(v1|first|c)(\/|$)|\.\w+$/;
const FILE = /^\/([\w-]+\.\w+|assets\/.+)$/;

self.addEventListener("install", (event) => {
    self.skipWaiting();
    // Where browsers can, they ask the network and their own cache at once, without waiting for this worker to wake up.
    const condition = { or: [{ requestMode: "navigate" }, { urlPattern: "/assets/*" }] };
    event.addRoutes?.({ condition, source: "race-network-and-fetch-handler" }).catch(() => {});
    event.waitUntil(fetch(PAGE, { cache: "no-cache" }).then(keepIfPossible));
});

self.addEventListener("activate", (event) => {
    event.waitUntil(Promise.all([self.clients.claim(), self.registration.navigationPreload?.enable()]));
});

self.addEventListener("fetch", (event) => {
    const { method, mode, url } = event.request;
    const { origin, pathname } = new URL(url);
    if (method !== "GET" || origin !== location.origin) return;
    if (mode === "navigate") {
        if (!NO_ADDRESS.test(pathname)) event.respondWith(page(event));
    } else if (FILE.test(pathname)) {
        event.respondWith(pathname.startsWith("/assets/") ? part(event) : file(event.request));
    }
});

/** A notification that this worker has shown leads to the address in its `data`. */
// An open page uses the same tag, so a message is shown once. The server has no texts, so there are only names.
self.addEventListener("push", (event) => {
const { reason, room, seq, room_name, author, text } = event.data?.json() ?? {};
const title = [reason === "reminder" && "⏰", author, room_name && `· ${room_name}`].filter(Boolean).join(" ");
const options = room ? { body: text, tag: `${room} ${seq}`, data: `/rooms/${room}/${seq}` } : { body: "✓" };
event.waitUntil(self.registration.showNotification(title || "Hubbub", { icon: "/icon-192.png", ...options }));
});

self.addEventListener("notificationclick", (event) => {
    event.notification.close();
    event.waitUntil(show(event.notification.data ?? PAGE));
});

async function show(address) {
    const [open] = await self.clients.matchAll({ type: "window" });
    if (!open) return self.clients.openWindow(address);
    await open.focus();
    return open.navigate(address);
}

async function page(event) {
    const answer = Promise.resolve(event.preloadResponse).then((early) => early ?? fetch(event.request));
    event.waitUntil(answer.then(keepIfPossible, () => {}));
    const patience = new Promise((resolve) => setTimeout(resolve, PATIENCE_MS));
    const first = await Promise.race([answer.catch(() => null), patience]);
    if (first && first.status < 500) return first;
    return (await kept(PAGE)) ?? answer;
}

/** A part's name changes with its content, so a kept one is right for ever. */
async function part(event) {
    const found = await kept(event.request);
    if (found) return found;
    const answer = await fetch(event.request);
    if (answer.ok) event.waitUntil(keepPart(event.request, answer.clone()).catch(() => {}));
    return answer;
}

async function keepPart(request, answer) {
    const [newest] = await builds();
    await newest?.put(request, answer);
}

async function file(request) {
    try {
        return await fetch(request);
    } catch (error) {
        const found = await kept(request);
        if (!found) throw error;
        return found;
    }
}

/** The newest first. */
async function builds() {
    const names = await caches.keys();
    return Promise.all(names.reverse().map((name) => caches.open(name)));
}

async function kept(request) {
    try {
        for (const build of await builds()) {
            const found = await build.match(request, { ignoreVary: true });
            if (found) return found;
        }
    } catch {
        // Then the server is asked.
    }
    return undefined;
}

/** A worker whose installation fails leaves the one before in charge, so this never fails. */
const keepIfPossible = (answer) => keep(answer).catch(() => {});

/** Keeps a page and its files, unless they are kept already. The names of its scripts are the name of the build. */
async function keep(answer) {
    if (!answer.ok || !answer.headers.get("content-type")?.startsWith("text/html")) return;
    const copy = answer.clone();
    const text = await answer.clone().text();
    const files = [...text.matchAll(/(?:src|href)="(\/[^"]+)"/g)].map(([, path]) => path);
    const name = files.join(" ");
    if (!files.length || (await caches.has(name))) return;
    const build = await keepBuild(name, files, copy.clone()).catch(async (error) => {
        if (error.name !== "QuotaExceededError") throw error;
        // Older builds make room: otherwise the page would start without a connection as the old one for ever.
        for (const old of await caches.keys()) await caches.delete(old);
        return keepBuild(name, files, copy);
    });
    for (const old of (await caches.keys()).slice(0, -BUILDS_MAX)) await caches.delete(old);
    await keepParts(build);
}

async function keepBuild(name, files, page) {
    try {
        const build = await caches.open(name);
        await build.addAll(files);
        await build.put(PAGE, page);
        return build;
    } catch (error) {
        // Half a page is none.
        await caches.delete(name);
        throw error;
    }
}

/** What is loaded when it is needed, so that it is there when the connection is not. */
async function keepParts(build) {
    if (navigator.connection?.saveData) return;
    const answer = await fetch("/parts.json").catch(() => null);
    for (const path of answer?.ok ? await answer.json() : []) {
        if (!(await build.match(path))) await build.add(path).catch(() => {});
    }
}
