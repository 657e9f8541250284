/** Takes over what `public/appearance.js` has asked the server for while the page's own script was on its way. */

/** Older answers are not worth having. */
const GOOD_MS = 10_000;

/** Another tab may be asking, and has its turn first. */
const TURN_MS_MAX = 100;

/** By URL, and by whom it was asked for. Each is taken once. */
const { asked, isAsking } = globalThis as { asked?: Map<string, Promise<Response>>; isAsking?: Promise<void> };

/** Settled when the first question is on its way: drawing the page would hold it up. */
export const prefetchStarted = () =>
    Promise.race([isAsking, new Promise((resolve) => setTimeout(resolve, TURN_MS_MAX))]);

export const fetchPrefetched = (url: RequestInfo | URL, init?: RequestInit): Promise<Response> => {
    const key = url + ((init?.headers as Record<string, string> | undefined)?.authorization ?? "");
    const answer = asked?.get(key);
    asked?.delete(key);
    const ask = () => fetch(url, init);
    return answer && performance.now() < GOOD_MS ? answer.catch(ask) : ask();
};
