// Runs before everything else, so that a page in the dark never flashes white, and asks for what the page's own script will
// want first (src/lib/prefetched.ts), while that is on its way.
let mark = {};
try {
    const kept = (name) => JSON.parse(localStorage.getItem(`hubbub.${name}`) ?? "{}");
    const chosen = kept("preferences");
    if (chosen.theme === "light" || chosen.theme === "dark") document.documentElement.dataset.theme = chosen.theme;
    if (chosen.density === "compact") document.documentElement.dataset.density = "compact";
    if (chosen.textSize > 0) document.documentElement.style.setProperty("--text-size", String(chosen.textSize / 100));
    mark = kept("session");
    if (mark.signedIn) askAhead();
    else loadSignIn();
} catch {
    // Storage is forbidden here: the system's choice holds.
}

// Browsers clear the mark of the last visit (Safari after a week) or keep none, while the cookie is good. No script can
// see that cookie, so the server is asked, by a call that is no error for a stranger (src/lib/session.ts).
if (mark?.signedIn === undefined) {
    globalThis.hasCookie = fetch("/v1/auth/cookie")
        .then((answer) => answer.json())
        .catch(() => false);
}

/** A new token, and the messages of the room that the address names, unless they are kept here or nobody looks. */
function askAhead() {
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
    // One tab after the other, as in the SDK: they share the cookie.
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

// The page's own script may not come, or not run in this browser. Then a sentence says so.
addEventListener(
    "error",
    ({ target }) => {
        const isScript = target === window || target instanceof HTMLScriptElement;
        const page = document.getElementById("app");
        if (isScript && page && !page.firstChild) document.getElementById("failed").hidden = false;
    },
    true,
);
