/** Listeners by event name. `Events` maps each name to the value that its listeners get. */
export class Emitter<Events> {
    private readonly listeners: { [E in keyof Events]?: Set<(value: Events[E]) => void> } = {};

    /** Returns a function that removes the listener. */
    on<E extends keyof Events>(event: E, listener: (value: Events[E]) => void): () => void {
        const listeners = this.listeners[event] ?? new Set();
        this.listeners[event] = listeners.add(listener);
        return () => void listeners.delete(listener);
    }

    protected emit<E extends keyof Events>(event: E, value: Events[E]): void {
        for (const listener of this.listeners[event] ?? []) listener(value);
    }
}
