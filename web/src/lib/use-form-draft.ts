/** A form's unsaved changes. They outlive the view, so navigating away loses nothing. */

import { useEffect, useState } from "react";

const drafts = new Map<string, object>();

/** Called on sign-out, since drafts belong to one person. */
export const forgetDrafts = (): void => drafts.clear();

export interface FormDraft<T> {
    /** The saved values with the changes applied. */
    value: T;
    isChanged: boolean;
    change: (changes: Partial<T>) => void;
    discard: () => void;
}

export function useFormDraft<T extends Record<string, string | boolean>>(name: string, saved: T): FormDraft<T> {
    const [changes, setChanges] = useState<Partial<T>>(() => (drafts.get(name) ?? {}) as Partial<T>);
    const isChanged = Object.entries(changes).some(([field, value]) => value !== saved[field]);
    const keep = (next: Partial<T>) => {
        drafts.set(name, next);
        setChanges(next);
    };
    useEffect(() => {
        if (!isChanged) return;
        const warn = (event: BeforeUnloadEvent) => event.preventDefault();
        addEventListener("beforeunload", warn);
        return () => removeEventListener("beforeunload", warn);
    }, [isChanged]);
    return {
        value: { ...saved, ...changes },
        isChanged,
        change: (more) => keep({ ...changes, ...more }),
        discard: () => keep({}),
    };
}
