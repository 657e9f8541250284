/** Devices of one person, and a fake server for their drafts whose answers and pushes a test can hold back. */

import { type Draft, DraftSync, memoryStorage } from "../src/index.ts";
import { type FakeSocket, HELLO } from "./fakes.ts";
import { World } from "./world.ts";

/** Carries out a request by calling `run`, late or never. */
type Line = (run: () => object) => Promise<object>;

export class DraftWorld extends World {
    readonly drafts = new Map<string, Draft>();
    /** The text of each write that was attempted, and "list" for each read. */
    readonly calls: string[] = [];
    /** The last write for each room, also if it was a removal. */
    private readonly written = new Map<string, Draft>();
    private readonly sockets = new Set<FakeSocket>();
    private readonly begun = this.timers.now;
    private version = 0;

    constructor(private readonly isInSync = true) {
        super();
        this.publish();
    }

    saved = (): string | undefined => this.drafts.get("r")?.text;

    /** Saves a draft, as any device may. */
    put(text: string, room = "r"): Draft {
        const draft = { room, text, updated_at: this.time(++this.version) };
        this.written.set(room, draft);
        if (text) this.drafts.set(room, draft);
        else this.drafts.delete(room);
        this.publish();
        for (const socket of this.sockets) socket.say({ ev: "draft", ...draft });
        return draft;
    }

    private time(plusMs = 0): string {
        return new Date(Date.parse(HELLO.time) + this.timers.now - this.begun + plusMs).toISOString();
    }

    private publish(): void {
        const drafts = this.isInSync ? [...this.drafts.values()] : null;
        this.preferences = Object.assign({}, this.preferences, { cursor: JSON.stringify(drafts), drafts });
    }

    /** A connected device. With another's storage it is a second tab, or the same page opened again. */
    async device(storage = memoryStorage()) {
        const lines: Line[] = [];
        const fetch = async (url: unknown, init?: RequestInit) => {
            const text: string | undefined = init?.body ? JSON.parse(String(init.body)).text : undefined;
            this.calls.push(text ?? "list");
            const run = () =>
                text === undefined
                    ? { items: [...(String(url).includes("with_removed") ? this.written : this.drafts).values()] }
                    : this.put(text, String(url).split("/").at(-1));
            const body = await (lines.shift()?.(run) ?? run());
            const ok = !("error" in body);
            return { ok, status: ok ? 200 : 404, text: async () => JSON.stringify(body) } as Response;
        };
        const tab = await this.tab({ storage, fetch }, { opensRoom: false });
        const { client } = tab;
        const sync = new DraftSync(client, { timers: this.timers });
        const stop = sync.follow();
        const mute = () => this.sockets.delete(tab.socket());
        const connect = async () => {
            client.wake();
            tab.socket().say({ ...HELLO, time: this.time(), restored_at: this.restoredAt });
            this.sockets.add(tab.socket());
            await this.pass();
        };
        await connect();
        return {
            client,
            sync,
            storage,
            connect,
            mute,
            hear: (draft: Draft) => tab.socket().say({ ev: "draft", ...draft }),
            text: () => client.drafts.of("r").get(),
            conflict: () => sync.conflict("r").get(),
            type: async (text: string, pauseMs = 0) => {
                client.drafts.set("r", text);
                await this.pass(pauseMs);
            },
            /** Intercepts the next request. */
            next: (line: Line) => lines.push(line),
            /** Holds the next request, or only its answer, until the result is called. */
            hold: (what: "request" | "answer") => {
                let release = () => {};
                lines.push((run) => {
                    const answer = what === "answer" && run();
                    return new Promise((resolve) => {
                        release = () => resolve(answer || run());
                    });
                });
                return () => {
                    release();
                    return this.pass();
                };
            },
            cut: () => {
                mute();
                return tab.cut();
            },
            close: async () => {
                mute();
                sync.flush();
                stop();
                client.stop();
                await this.pass();
            },
        };
    }
}
