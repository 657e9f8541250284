/**
 * Copies of the writes that a closing page may lose. The browser can abort IndexedDB transactions while a page unloads,
 * whereas `localStorage` is written synchronously. Only strings, such as drafts, and removals are copied.
 *
 * Failure: if `localStorage` is missing, full or blocked, nothing is copied.
 */

export class PendingWrites {
    private readonly prefix: string;

    constructor(database: string) {
        this.prefix = `${database}.pending/`;
    }

    /** Called before every write, which replaces any older copy. Returns a function to call once it is stored. */
    begin(key: string, value: unknown): () => void {
        const name = this.prefix + key;
        const isSmall = typeof value === "string" || value === undefined;
        const copy = isSmall ? JSON.stringify({ value }) : null;
        attempt(() => (copy ? localStorage.setItem(name, copy) : localStorage.removeItem(name)));
        return () => attempt(() => copy && localStorage.getItem(name) === copy && localStorage.removeItem(name));
    }

    /** Removes and returns the writes that were never confirmed. */
    take(): [key: string, value: unknown][] {
        const writes: [string, unknown][] = [];
        attempt(() => {
            for (const [name, copy] of Object.entries(localStorage)) {
                if (!name.startsWith(this.prefix)) continue;
                localStorage.removeItem(name);
                writes.push([name.slice(this.prefix.length), JSON.parse(copy).value]);
            }
        });
        return writes;
    }
}

function attempt(use: () => unknown): void {
    try {
        use();
    } catch {
        // The database is still written as usual.
    }
}
