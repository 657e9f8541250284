import type { Threads } from "./threads.ts";
import type { Timelines } from "./timelines.ts";
import type { RoomEvent, RoomId } from "./types.ts";

/** `Threads`, loaded with the first that is shown. Where that fails, the counts of replies stay as they were read. */
export class LazyThreads {
    private threads: Promise<Threads> | null = null;

    constructor(
        private readonly timelines: Timelines,
        private readonly make: (made: typeof Threads) => Threads,
        private readonly after?: Promise<unknown>,
    ) {}

    /** Follows the threads of the rooms that are followed live. */
    follow(): void {
        const { timelines } = this;
        if (timelines.live().some((room) => timelines.get(room).messages.some((message) => message.thread))) {
            this.threads ??= Promise.resolve(this.after)
                .then(() => import("./threads.ts"))
                .then(({ Threads }) => this.make(Threads));
        }
        this.use((threads) => threads.follow());
    }

    news(room: RoomId): void {
        this.use((threads) => threads.news(room));
    }

    receive(event: RoomEvent): void {
        this.use((threads) => threads.receive(event));
    }

    close(): void {
        this.use((threads) => threads.close());
    }

    private use(use: (threads: Threads) => void): void {
        this.threads?.then(use).catch(() => {});
    }
}
