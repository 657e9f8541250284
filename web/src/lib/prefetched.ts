/** Reuses the requests that `public/appearance.js` started while the first script was loading. */

/** Older responses are discarded. */
const MAX_AGE_MS = 10_000;

/** The longest wait for the prefetch to start, since another tab may hold the lock. */
const LOCK_TIMEOUT_MS = 100;

/** Prefetched responses, keyed by URL and authorisation. Each is used once. */
const { asked, isAsking } = globalThis as { asked?: Map<string, Promise<Response>>; isAsking?: Promise<void> };

/** Resolves once the first request is sent. Rendering earlier would delay it. */
export const prefetchStarted = () =>
    Promise.race([isAsking, new Promise((resolve) => setTimeout(resolve, LOCK_TIMEOUT_MS))]);

export const fetchPrefetched = (url: RequestInfo | URL, init?: RequestInit): Promise<Response> => {
    const key = url + ((init?.headers as Record<string, string> | undefined)?.authorization ?? "");
    const response = asked?.get(key);
    asked?.delete(key);
    const refetch = () => fetch(url, init);
    return response && performance.now() < MAX_AGE_MS ? response.catch(refetch) : refetch();
};
