/**
 * The service worker: starts the page offline, and serves its chunks from the cache.
 *
 * When the server returns a new page, its files are cached beside those of the previous build, which open tabs may
 * still request. Updates therefore never wait for a new worker. Requests to `/v1` are not intercepted.
 *
 * Failure: a full, broken or blocked cache stores nothing, and never delays or fails a response.
 */

const PAGE = "/";
/** Builds whose files are kept: the newest, and the one before. */
const BUILDS_MAX = 2;
/** A server that is slower than this counts as unreachable. */
const TIMEOUT_MS = 4_000;
const NO_ADDRESS = /^\/(v1|first|c)(\/|$)|\.\w+$/;
const FILE = /^\/([\w-]+\.\w+|assets\/.+)$/;

self.addEventListener("install", (event) => {
    self.skipWaiting();
    // Where static routing is supported, browsers start these requests without waiting for this worker to wake.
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

/** Clicking a notification opens the URL in its `data`. */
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
    const patience = new Promise((resolve) => setTimeout(resolve, TIMEOUT_MS));
    const first = await Promise.race([answer.catch(() => null), patience]);
    if (first && first.status < 500) return first;
    return (await kept(PAGE)) ?? answer;
}

/** Chunk names contain a content hash, so a cached chunk never goes stale. */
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
        // Fall back to the network.
    }
    return undefined;
}

/** Never rejects, because a failed installation would leave the previous worker active. */
const keepIfPossible = (answer) => keep(answer).catch(() => {});

/** Caches a page and its files, unless they are cached already. Its script names identify the build. */
async function keep(answer) {
    if (!answer.ok || !answer.headers.get("content-type")?.startsWith("text/html")) return;
    const copy = answer.clone();
    const text = await answer.clone().text();
    const files = [...text.matchAll(/(?:src|href)="(\/[^"]+)"/g)].map(([, path]) => path);
    const name = files.join(" ");
    if (!files.length || (await caches.has(name))) return;
    const build = await keepBuild(name, files, copy.clone()).catch(async (error) => {
        if (error.name !== "QuotaExceededError") throw error;
        // Evict older builds, or the page would always start offline with an old one.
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
        // A partly cached build is unusable.
        await caches.delete(name);
        throw error;
    }
}

/** Caches the lazily loaded chunks for offline use. */
async function keepParts(build) {
    if (navigator.connection?.saveData) return;
    const answer = await fetch("/parts.json").catch(() => null);
    for (const path of answer?.ok ? await answer.json() : []) {
        if (!(await build.match(path))) await build.add(path).catch(() => {});
    }
}
