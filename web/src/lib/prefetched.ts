/** Reuses the requests that `public/appearance.js` started while the first script was loading. */

/** Older responses are discarded. */
const GOOD_MS = 10_000;

/** The longest wait for the prefetch to start, since another tab may hold the lock. */
const TURN_MS_MAX = 100;

/** Prefetched responses, keyed by URL and authorisation. Each is used once. */
const { asked, isAsking } = globalThis as { asked?: Map<string, Promise<Response>>; isAsking?: Promise<void> };

/** Resolves once the first request is sent. Rendering earlier would delay it. */
export const prefetchStarted = () =>
    Promise.race([isAsking, new Promise((resolve) => setTimeout(resolve, TURN_MS_MAX))]);

export const fetchPrefetched = (url: RequestInfo | URL, init?: RequestInit): Promise<Response> => {
    const key = url + ((init?.headers as Record<string, string> | undefined)?.authorization ?? "");
    const answer = asked?.get(key);
    asked?.delete(key);
    const ask = () => fetch(url, init);
    return answer && performance.now() < GOOD_MS ? answer.catch(ask) : ask();
};
