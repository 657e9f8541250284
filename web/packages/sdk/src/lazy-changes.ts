import type { Change } from "./change.ts";
import type { Changes, ChangesOptions } from "./changes.ts";
import { Refusal } from "./refusal.ts";

/** `Changes`, loaded with the first one or after `restAfter`. Where that fails, each is a plain request. */
export class LazyChanges {
    private changes: Promise<Changes> | undefined;

    constructor(
        private readonly options: ChangesOptions,
        private readonly restAfter?: Promise<unknown>,
    ) {}

    add(change: Change): Promise<unknown> {
        const ask = () =>
            this.options.connection()?.request(change.op, change) ?? Promise.reject(Refusal.disconnected());
        return this.load().then((changes) => changes.add(change), ask);
    }

    resume(): void {
        const resume = async () => (await this.load()).resume();
        Promise.resolve(this.restAfter)
            .then(resume)
            .catch(() => {});
    }

    forget(): void {
        this.changes?.then((changes) => changes.forget()).catch(() => {});
    }

    private load(): Promise<Changes> {
        this.changes ??= import("./changes.ts").then(({ Changes }) => new Changes(this.options));
        return this.changes;
    }
}
