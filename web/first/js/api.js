/**
 * REST calls and the session's tokens.
 *
 * The access token stays in memory. The refresh token is in `localStorage`, so reloads and other tabs stay signed in.
 */

const REFRESH_KEY = "hubbub.refresh";
const TIMEOUT_MS = 15_000;
const LIST_PAGES_MAX = 50;

/** Values that `localStorage` rejected because it is full or blocked. They last until the page is closed. */
const unsaved = new Map();
let access = null;
let refreshing = null;

export function load(key) {
    try {
        return unsaved.get(key) ?? localStorage.getItem(key);
    } catch {
        return null;
    }
}

/** Stores a value, or removes it if it is `null`. */
export function save(key, value) {
    unsaved.delete(key);
    try {
        if (value === null) localStorage.removeItem(key);
        else localStorage.setItem(key, value);
    } catch {
        if (value === null) return;
        // Reusing an outdated refresh token would end the session, so the old value must go.
        save(key, null);
        unsaved.set(key, value);
    }
}

/** An error with the API's `code` and `field`. The server's messages start in lower case. */
function failure({ message, code, field }) {
    return Object.assign(new Error(message.replace(/^./, (first) => first.toUpperCase())), { code, field });
}

async function request(method, path, body, headers) {
    const options = { method, body: JSON.stringify(body), headers: { "content-type": "application/json", ...headers } };
    let status;
    let answer;
    try {
        const response = await fetch(`/v1${path}`, { ...options, signal: AbortSignal.timeout(TIMEOUT_MS) });
        status = response.status;
        answer = status === 204 ? null : await response.json();
    } catch {
        // This includes a proxy's error page, which is not JSON.
        throw failure({ code: "offline", message: "The server cannot be reached." });
    }
    if (status < 300) return answer;
    throw failure({ message: `The server answered ${status}.`, ...answer?.error });
}

export const isSignedIn = () => load(REFRESH_KEY) !== null;

/** Posts to an endpoint that answers with tokens, and keeps them. */
export async function authenticate(path, body) {
    const answer = await request("POST", path, body);
    access = { token: answer.access_token, renewAt: Date.now() + answer.expires_in * 1000 * 0.8 };
    save(REFRESH_KEY, answer.refresh_token);
}

async function refresh() {
    try {
        if (isSignedIn()) return await authenticate("/auth/refresh", { refresh_token: load(REFRESH_KEY) });
    } catch (error) {
        if (error.code !== "unauthorized") throw error;
        save(REFRESH_KEY, null);
    }
    throw failure({ code: "signed_out", message: "Please sign in again." });
}

/** Each refresh replaces the refresh token, so callers share one refresh and tabs take turns. */
async function authorization() {
    if (!access || Date.now() >= access.renewAt) {
        refreshing ??= globalThis.navigator?.locks?.request(REFRESH_KEY, refresh) ?? refresh();
        await refreshing.finally(() => (refreshing = null));
    }
    return { authorization: `Bearer ${access.token}` };
}

/** Calls the API as the signed-in user. If the token is rejected, renews it and tries once more. */
export async function call(method, path, body, headers) {
    const attempt = async () => request(method, path, body, { ...headers, ...(await authorization()) });
    return attempt().catch((error) => {
        if (error.code !== "unauthorized") throw error;
        access.renewAt = 0;
        return attempt();
    });
}

/** The items of a paged list. */
export async function list(path) {
    const pages = [await call("GET", `${path}?limit=100`)];
    while (pages.at(-1).next && pages.length < LIST_PAGES_MAX) {
        pages.push(await call("GET", `${path}?limit=100&cursor=${encodeURIComponent(pages.at(-1).next)}`));
    }
    return pages.flatMap((page) => page.items);
}

/** Forgets the refresh token even if the server cannot be reached. */
export async function signOut() {
    await call("POST", "/auth/logout").catch(() => {});
    save(REFRESH_KEY, null);
}
