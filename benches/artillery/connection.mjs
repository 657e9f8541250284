/** A WebSocket that pairs responses with requests and times them, which Artillery's own engine for it cannot. */

const RESPONSE_MS_MAX = 15_000;

/** @typedef {{emit: (kind: "counter" | "histogram", name: string, value: number) => void}} Metrics */

export class Connection {
    /** @type {Set<{matches: (frame: any) => boolean, resolve: (frame: any) => void}>} */
    #waiting = new Set();
    #lastId = 0;

    /**
     * @param {string} url
     * @param {Metrics} metrics
     * @param {(frame: any) => void} onFrame
     */
    constructor(url, metrics, onFrame) {
        this.metrics = metrics;
        this.socket = new WebSocket(`${url.replace(/^http/, "ws")}/v1/ws`, "hubbub.v1.json");
        this.socket.onmessage = ({ data }) => {
            const frame = JSON.parse(data);
            onFrame(frame);
            for (const { matches, resolve } of this.#waiting) if (matches(frame)) resolve(frame);
        };
    }

    /**
     * The next frame that matches.
     * @param {string} what
     * @param {(frame: any) => boolean} matches
     */
    async next(what, matches) {
        const waiter = { matches, resolve: (/** @type {any} */ _) => {} };
        let timer;
        try {
            return await new Promise((resolve, reject) => {
                this.#waiting.add(Object.assign(waiter, { resolve }));
                timer = setTimeout(() => reject(new Error(`no ${what}`)), RESPONSE_MS_MAX);
            });
        } finally {
            clearTimeout(timer);
            this.#waiting.delete(waiter);
        }
    }

    /** @param {string} op */
    async request(op, fields = {}) {
        const [id, begun] = [++this.#lastId, performance.now()];
        this.socket.send(JSON.stringify({ id, op, ...fields }));
        const { ok, error } = await this.next(`response to ${op}`, (frame) => frame.re === id);
        if (error) throw new Error(`${op}: ${error.code}`);
        this.metrics.emit("histogram", `hubbub.${op}`, performance.now() - begun);
        return ok;
    }

    close() {
        this.socket.onmessage = null;
        this.socket.close();
    }
}
