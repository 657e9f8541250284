/** A `localStorage` wrapper. If storage is full or blocked, or a value is unreadable, the value counts as absent. */

export function load<T extends object>(name: string, fallback: T): T {
    try {
        const stored: unknown = JSON.parse(localStorage.getItem(`hubbub.${name}`) ?? "null");
        return stored !== null && typeof stored === "object" ? { ...fallback, ...stored } : fallback;
    } catch {
        return fallback;
    }
}

/** Returns whether the value was persisted. */
export function save(name: string, value: object | null): boolean {
    try {
        if (value === null) localStorage.removeItem(`hubbub.${name}`);
        else localStorage.setItem(`hubbub.${name}`, JSON.stringify(value));
        return true;
    } catch {
        return false;
    }
}

/** Whether `localStorage` is writable. */
export const isKept = (): boolean => save("trial", {}) && save("trial", null);
