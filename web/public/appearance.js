// Runs first, so that a dark page never flashes white. Also starts the first script's initial requests while that
// script is still loading (src/lib/prefetched.ts).
let mark = {};
try {
    const kept = (name) => JSON.parse(localStorage.getItem(`hubbub.${name}`) ?? "{}");
    const chosen = kept("preferences");
    if (chosen.theme === "light" || chosen.theme === "dark") document.documentElement.dataset.theme = chosen.theme;
    if (chosen.density === "compact") document.documentElement.dataset.density = "compact";
    if (chosen.textSize > 0) document.documentElement.style.setProperty("--text-size", String(chosen.textSize / 100));
    mark = kept("session");
    if (mark.signedIn) prefetch();
    else loadSignIn();
} catch {
    // Storage is blocked, so the system theme applies.
}

// Browsers may clear the session flag (Safari after a week) while the cookie is still valid. Scripts cannot read the
// cookie, so check with the server, by a request that also succeeds when signed out (src/lib/session.ts).
if (mark?.signedIn === undefined) {
    globalThis.hasCookie = fetch("/v1/auth/cookie")
        .then((answer) => answer.json())
        .catch(() => false);
}

/** Prefetches a token, and the messages of the URL's room unless they are cached or the page is hidden. */
function prefetch() {
    const signal = AbortSignal.timeout(30_000);
    const [, room] = /^\/rooms\/(\w+)$/.exec(location.pathname) ?? [];
    const isKept = localStorage.getItem("hubbub.look")?.includes(`"line":{"room":"${room}"`);
    const asked = new Map();
    let begin;
    globalThis.isAsking = new Promise((resolve) => {
        begin = resolve;
    });
    const renew = async () => {
        const renewing = fetch("/v1/auth/refresh", { method: "POST", headers: { "x-csrf": "1" }, signal });
        begin();
        const answer = await renewing;
        if (room && !isKept && !document.hidden && answer.ok) {
            const authorization = `Bearer ${(await answer.clone().json()).access_token}`;
            const path = `/v1/rooms/${room}/messages?limit=50`;
            const messages = fetch(path, { headers: { "x-csrf": "1", authorization }, signal });
            messages.catch(() => {});
            asked.set(path + authorization, messages);
        }
        return answer;
    };
    // Tabs share the cookie, so they take the same lock as the SDK.
    const renewed = navigator.locks ? navigator.locks.request("hubbub.refresh", { signal }, renew) : renew();
    renewed.catch(() => {});
    asked.set("/v1/auth/refresh", renewed);
    globalThis.asked = asked;
}

function loadSignIn() {
    for (const href of document.querySelector("meta[name=sign-in]")?.content.split(" ") ?? []) {
        const kind = href.endsWith(".js") ? { rel: "modulepreload" } : { rel: "preload", as: "style" };
        document.head.append(Object.assign(document.createElement("link"), kind, { href }));
    }
}

// Shows an error message if the first script fails to load or run.
addEventListener(
    "error",
    ({ target }) => {
        const isScript = target === window || target instanceof HTMLScriptElement;
        const page = document.getElementById("app");
        if (isScript && page && !page.firstChild) document.getElementById("failed").hidden = false;
    },
    true,
);
