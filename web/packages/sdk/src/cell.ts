/**
 * Values that can be watched, one by one: a view is only notified about what it shows.
 *
 * Invariant: setting a value to itself notifies nobody. Watchers are notified together, once per turn of `schedule`.
 */

export interface Readable<T> {
    get(): T;
    /** Calls `changed` after each change; returns a function that unsubscribes. */
    subscribe(changed: () => void): () => void;
}

/** Resolves as soon as the value passes `test`. */
export function until<T>(value: Readable<T>, test: (value: T) => boolean): Promise<void> {
    return new Promise((resolve) => {
        const check = () => {
            if (!test(value.get())) return;
            stop();
            resolve();
        };
        const stop = value.subscribe(check);
        check();
    });
}

type Schedule = (flush: () => void) => void;

/** Collects the watchers to notify, and calls each once. */
export class Notifications {
    private readonly due = new Set<() => void>();
    private scheduled = false;

    constructor(private readonly schedule: Schedule = queueMicrotask) {}

    add(watchers: Iterable<() => void>): void {
        for (const watcher of watchers) this.due.add(watcher);
        if (this.scheduled || this.due.size === 0) return;
        this.scheduled = true;
        this.schedule(() => this.flush());
    }

    /** Notifies all watchers now, so that a person's own action shows without waiting for the next turn. */
    flush(): void {
        this.scheduled = false;
        const due = [...this.due];
        this.due.clear();
        for (const watcher of due) watcher();
    }
}

export class Cell<T> implements Readable<T> {
    private readonly watchers = new Set<() => void>();

    constructor(
        private value: T,
        private readonly notifications: Notifications,
    ) {}

    get = (): T => this.value;

    set(value: T): void {
        if (Object.is(value, this.value)) return;
        this.value = value;
        this.notifications.add(this.watchers);
    }

    subscribe = (changed: () => void): (() => void) => {
        this.watchers.add(changed);
        return () => void this.watchers.delete(changed);
    };

    get isWatched(): boolean {
        return this.watchers.size > 0;
    }
}

/** Cells by key, created on first use. */
export class Cells<K, T> {
    private readonly cells = new Map<K, Cell<T>>();

    constructor(
        private readonly initial: (key: K) => T,
        private readonly notifications: Notifications,
    ) {}

    of(key: K): Cell<T> {
        let cell = this.cells.get(key);
        if (!cell) {
            cell = new Cell(this.initial(key), this.notifications);
            this.cells.set(key, cell);
        }
        return cell;
    }

    get(key: K): T | undefined {
        return this.cells.get(key)?.get();
    }

    set(key: K, value: T): void {
        this.of(key).set(value);
    }

    keys(): IterableIterator<K> {
        return this.cells.keys();
    }

    /** Forgets a value. Its watchers see the initial one. */
    delete(key: K): void {
        const cell = this.cells.get(key);
        if (!cell) return;
        cell.set(this.initial(key));
        if (!cell.isWatched) this.cells.delete(key);
    }

    clear(): void {
        for (const key of [...this.cells.keys()]) this.delete(key);
    }
}
