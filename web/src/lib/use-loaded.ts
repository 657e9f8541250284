/** Loads a view's own data from the server. The last value stays on screen during a reload. */

import { asRefusal, type Refusal } from "@hubbub/sdk";
import { useCallback, useEffect, useRef, useState } from "react";

export interface Loaded<T> {
    /** `undefined` until the first answer. */
    value: T | undefined;
    /** Why the last attempt failed. */
    refusal: Refusal | null;
    reload: () => Promise<void>;
    /** Applies a change that the server has accepted, without reloading. */
    change: (change: (value: T) => T) => void;
}

interface State<T> {
    key: string;
    value: T | undefined;
    refusal: Refusal | null;
}

/** Calls `load`, and again when `key` changes. With `intervalMs`, also polls while the page is visible. */
export function useLoaded<T>(key: string, load: () => Promise<T>, intervalMs = 0): Loaded<T> {
    const [state, setState] = useState<State<T>>({ key, value: undefined, refusal: null });
    const newest = useRef({ key, load, reads: 0 });
    newest.current.key = key;
    newest.current.load = load;

    const reload = useCallback(async () => {
        const { current } = newest;
        const { key } = current;
        const read = ++current.reads;
        // The answer to a superseded request is dropped.
        const isNewest = () => current.reads === read && current.key === key;
        try {
            const value = await current.load();
            if (isNewest()) setState({ key, value, refusal: null });
        } catch (error) {
            const refusal = asRefusal(error);
            if (isNewest()) {
                setState((before) => ({ key, value: before.key === key ? before.value : undefined, refusal }));
            }
        }
    }, []);

    useEffect(() => {
        void reload();
        if (!intervalMs) return;
        let timer: ReturnType<typeof setTimeout>;
        let isStopped = false;
        const again = async () => {
            if (document.visibilityState === "visible") await reload();
            if (!isStopped) timer = setTimeout(again, intervalMs);
        };
        timer = setTimeout(again, intervalMs);
        const seen = () => {
            if (document.visibilityState === "visible") void reload();
        };
        document.addEventListener("visibilitychange", seen);
        return () => {
            isStopped = true;
            clearTimeout(timer);
            document.removeEventListener("visibilitychange", seen);
        };
    }, [key, intervalMs, reload]);

    const change = useCallback((change: (value: T) => T) => {
        setState((before) => (before.value === undefined ? before : { ...before, value: change(before.value) }));
    }, []);
    const isCurrent = state.key === key;
    return {
        value: isCurrent ? state.value : undefined,
        refusal: isCurrent ? state.refusal : null,
        reload,
        change,
    };
}
