/** The node's WebSocket URL. Defaults to the page's origin. */
export function socketUrl(url?: string): string {
    const base = new URL(url || globalThis.location.href);
    base.protocol = base.protocol === "https:" ? "wss:" : "ws:";
    return new URL("/v1/ws", base).href;
}
