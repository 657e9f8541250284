import { PendingWrites } from "./pending-writes.ts";

/** Persistent key-value storage. Any call may fail, in which case the data counts as absent. */
export interface Storage {
    get(key: string): Promise<unknown>;
    /** Everything whose key begins with `prefix`. */
    entries(prefix: string): Promise<[key: string, value: unknown][]>;
    /** Values are what `structuredClone` takes; `undefined` removes. */
    set(key: string, value: unknown): Promise<void>;
    clear(): Promise<void>;
    /** Subscribes to messages from other clients of this storage, such as tabs. Returns a function to send one. */
    join?(hear: (news: unknown) => void): (news: unknown) => void;
}

/** Storage that lasts until the program exits. */
export function memoryStorage(): Storage {
    const kept = new Map<string, unknown>();
    const clients = new Set<(news: unknown) => void>();
    return {
        get: async (key) => kept.get(key),
        entries: async (prefix) => [...kept].filter(([key]) => key.startsWith(prefix)),
        set: async (key, value) => {
            if (value === undefined) kept.delete(key);
            else kept.set(key, structuredClone(value));
        },
        clear: async () => kept.clear(),
        join: (hear) => {
            clients.add(hear);
            return (news) => {
                for (const other of clients) if (other !== hear) other(news);
            };
        },
    };
}

const STORE = "kept";
/** After a crash, some browsers never finish opening the database. */
const OPEN_MS_MAX = 5_000;

/** The browser's IndexedDB. */
export function browserStorage(name = "hubbub"): Storage {
    let opening: Promise<IDBDatabase> | null = null;
    const pending = new PendingWrites(name);

    function open(): Promise<IDBDatabase> {
        opening ??= new Promise<IDBDatabase>((resolve, reject) => {
            setTimeout(() => reject(new Error("the browser's database does not open")), OPEN_MS_MAX);
            const request = indexedDB.open(name, 1);
            request.onupgradeneeded = () => request.result.createObjectStore(STORE);
            request.onsuccess = () => {
                // A newer release in another tab, or the browser, may close the database. The next use reopens it.
                request.result.onclose = () => {
                    opening = null;
                };
                request.result.onversionchange = () => {
                    opening = null;
                    request.result.close();
                };
                resolve(request.result);
            };
            request.onerror = () => reject(request.error);
        });
        opening.catch(() => {
            opening = null;
        });
        return opening;
    }

    /** Runs one transaction. `act` returns a function that reads the result. */
    async function run<T>(mode: IDBTransactionMode, act: (store: IDBObjectStore) => () => T): Promise<T> {
        const transaction = (await open()).transaction(STORE, mode);
        return new Promise((resolve, reject) => {
            const result = act(transaction.objectStore(STORE));
            transaction.oncomplete = () => resolve(result());
            transaction.onabort = () => reject(transaction.error);
            // Commit now, since the page may be unloading.
            transaction.commit?.();
        });
    }

    async function set(key: string, value: unknown): Promise<void> {
        const stored = pending.begin(key, value);
        await run("readwrite", (store) => {
            if (value === undefined) store.delete(key);
            else store.put(value, key);
            return stored;
        });
    }

    // Transactions run in the order they were created, so these precede every read.
    for (const [key, value] of pending.take()) set(key, value).catch(() => {});

    return {
        get: (key) =>
            run("readonly", (store) => {
                const found = store.get(key);
                return () => found.result;
            }),
        entries: (prefix) =>
            run("readonly", (store) => {
                const range = IDBKeyRange.bound(prefix, `${prefix}\uffff`);
                const [keys, values] = [store.getAllKeys(range), store.getAll(range)];
                return () => keys.result.map((key, at) => [String(key), values.result[at]]);
            }),
        set,
        clear: () => {
            pending.take();
            return run("readwrite", (store) => {
                store.clear();
                return () => {};
            });
        },
        join: (hear) => {
            const tabs = new BroadcastChannel(name);
            tabs.onmessage = ({ data }) => hear(data);
            return (news) => tabs.postMessage(news);
        },
    };
}
