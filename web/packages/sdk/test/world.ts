/** Clients and a fake server with a few rooms, which a test can disconnect, silence or restore. */

import { vi } from "vitest";
import { Client, type ClientOptions, memoryStorage } from "../src/index.ts";
import type { ListedRoom, RoomEvent, Seq } from "../src/types.ts";
import { FakeSocket, type Frame, HELLO, ManualTimers, settled, wholeList } from "./fakes.ts";
import { Log } from "./log.ts";

export const ME = { id: "me", name: "ada", display: "Ada", avatar: null, created_at: HELLO.time };
export const NOBODY = { users: [], roles: [], everyone: false };
const NOT_FOUND = { error: { code: "not_found", message: "there is no such thing", retryable: false } };

export class World {
    readonly timers = new ManualTimers();
    readonly storage = memoryStorage();
    readonly frames: Frame[] = [];
    /** The op of each frame, and the method and path of each REST call. */
    readonly requests: string[] = [];
    /** The log of the room `r`. */
    log = new Log();
    read = 0;
    restoredAt: string | undefined;
    hasRoom = true;
    /** The person's rights in the community, the room and the thread. */
    permissions = { c: "3", r: "3", t: "3" };
    /** The thread `t` of message 1. */
    thread = { title: "Tides", head: 0, read: 0, mentions: 0 };
    preferences = { cursor: "P", me: ME, followed_threads: [] as string[] };
    /** More rooms of the community, and conversations, as `sync` lists them. */
    rooms: Partial<ListedRoom>[] = [];
    conversations: Partial<ListedRoom>[] = [];
    /** Ops that the server executes but does not answer. */
    unanswered: string[] = [];
    private readonly live = new Set<FakeSocket>();
    /** The subscriptions of the session, which a resume restores. */
    readonly subscribed = new Map<string, unknown>();

    /** Advances time and waits for dynamic imports. */
    async pass(ms = 0): Promise<void> {
        await vi.dynamicImportSettled();
        await this.timers.pass(ms);
        await vi.dynamicImportSettled();
        await settled();
    }

    tell(event: RoomEvent): RoomEvent {
        for (const socket of this.live) socket.say(event);
        return event;
    }

    types = (): string[] => this.log.events.map(({ type }) => type);
    stored = async (): Promise<string> => JSON.stringify(await this.storage.entries(""));

    /** A client that shows the room `r`, and is not connected yet. */
    async tab(options: Partial<ClientOptions> = {}, { isHidden = false, opensRoom = true } = {}) {
        const sockets: FakeSocket[] = [];
        let isOnline = false;
        const client = new Client({
            url: "http://node",
            cookies: false,
            storage: this.storage,
            timers: this.timers,
            now: () => this.timers.now,
            fetch: async (address) => {
                if (!isOnline) throw new TypeError("offline");
                const url = new URL(String(address));
                this.requests.push(`GET ${url.pathname}`);
                const body = this.rest(url);
                const text = async () => JSON.stringify(body ?? NOT_FOUND);
                return { ok: !!body, status: body ? 200 : 404, text } as Response;
            },
            makeSocket: () => {
                const socket = new FakeSocket();
                socket.answer = (frame) => {
                    this.frames.push(frame);
                    this.requests.push(frame.op);
                    const isLost = this.unanswered.includes(frame.op);
                    if (isLost) this.live.delete(socket);
                    const answer = this.answer(frame, socket);
                    return isLost ? undefined : answer;
                };
                sockets.push(socket);
                return socket;
            },
            ...options,
        });
        client.api.useToken("T");
        client.setHidden(isHidden);
        client.start();
        const closeRoom = opensRoom ? client.timelines.open("r") : () => {};
        await this.pass();
        const socket = () => sockets.at(-1) as FakeSocket;
        const cut = async () => {
            isOnline = false;
            this.live.delete(socket());
            socket().lose(1006);
            await settled();
        };
        return {
            client,
            socket,
            cut,
            closeRoom,
            messages: () => client.timelines.get("r").messages,
            texts: () => client.timelines.get("r").messages.map(({ text }) => text),
            room: (id = "r") => client.state.rooms.get().get(id),
            connect: async () => {
                isOnline = true;
                client.wake();
                socket().say({ ...HELLO, restored_at: this.restoredAt });
                await this.pass();
                await this.pass();
            },
            /** Closes the page, as a reload does. */
            close: async () => {
                await this.pass(1_500);
                await cut();
                client.stop();
                await settled();
            },
        };
    }

    async connectedTab(options?: Partial<ClientOptions>) {
        const tab = await this.tab(options);
        await tab.connect();
        return tab;
    }

    /** Every list, whole unless its cursor is current. */
    synced(cursors: Record<string, string> = {}) {
        const rooms = [...(this.hasRoom ? [this.room("r")] : []), ...this.rooms];
        const cursor = JSON.stringify([this.permissions, this.hasRoom, this.rooms]);
        const { lists, badges } = wholeList(this.community(), rooms, { cursor });
        const isCurrent = cursors.c === cursor;
        const unread = Object.entries<[Seq, Seq]>(badges).filter(([, [head, read]]) => !isCurrent || head > read);
        const { head, read, mentions } = this.thread;
        return {
            lists: [
                ...(isCurrent ? [{ community: "c", cursor, member_count: 2 }] : lists),
                { community: null, cursor: "D", whole: true, rooms: this.conversations },
            ],
            badges: {
                ...Object.fromEntries(unread),
                ...(mentions && this.hasRoom ? { t: [head, read, mentions] } : {}),
            },
        };
    }

    private preferred({ preferences: cursor }: Frame) {
        const { preferences, thread } = this;
        return {
            ...(cursor !== preferences.cursor && { preferences }),
            threads: preferences.followed_threads.length && thread.head > thread.read ? [this.room("t")] : [],
        };
    }

    private community() {
        return { id: "c", name: "Sea", permissions: this.permissions.c };
    }

    private room(id: "r" | "t") {
        const { title, ...thread } = this.thread;
        const own =
            id === "r"
                ? {
                      kind: "text",
                      name: "general",
                      parent: null,
                      head: this.log.events.length,
                      read: this.read,
                      mentions: 0,
                  }
                : { kind: "thread", name: title, parent: { room: "r", seq: 1 }, ...thread };
        return { id, room: id, community: "c", permissions: this.permissions[id], ...own };
    }

    private page(where: object = {}) {
        const page = this.log.page(where);
        for (const { thread } of page.messages) if (thread) thread.title = this.thread.title;
        return { ...page, users: page.messages.map(({ by }) => ({ ...ME, id: by })) };
    }

    private rest({ pathname, searchParams }: URL): object | undefined {
        const [, , kind, id, part, seq] = pathname.split("/");
        if (id === "@me") return ME;
        const people = searchParams.get("ids")?.split(",");
        if (people) return { items: people.map((id) => ({ ...ME, id, display: id.toUpperCase() })), next: null };
        if (kind === "communities" && !id) return { items: [this.community()], next: null };
        if (kind === "communities") return part ? { items: this.hasRoom ? [this.room("r")] : [] } : this.community();
        if (kind !== "rooms") return { items: [], next: null };
        if (!this.hasRoom || (id !== "r" && id !== "t")) return undefined;
        if (part === "events") return { items: this.log.events.slice(Number(searchParams.get("after"))).slice(0, 100) };
        if (seq) return this.page().messages.find((message) => message.seq === Number(seq));
        return part ? this.page() : this.room(id);
    }

    private answer(frame: Frame, socket: FakeSocket): object {
        const threads = this.thread.mentions ? [this.room("t")] : [];
        const head = this.log.events.length;
        const replay = (after: Seq) => {
            this.live.add(socket);
            for (const event of this.log.events.slice(after)) void settled().then(() => socket.say(event));
        };
        switch (frame.op) {
            case "identify":
                this.subscribed.clear();
                return { ok: { session: "S", user: ME, communities: [], rooms: [], threads } };
            case "sync":
                return { ok: { ...this.synced(frame.cursors as Record<string, string>), ...this.preferred(frame) } };
            case "unsubscribe":
                this.subscribed.delete(frame.room as string);
                if (frame.room === "r") this.live.delete(socket);
                return { ok: {} };
            case "resume": {
                const { r } = frame.cursors as { r?: Seq };
                if (r !== undefined) replay(r);
                const markers = { r: { read: this.read, mentions: 0 } };
                const rooms = [...this.subscribed.keys()].map((id) => [id, { head, gap: (r ?? 0) > head }]);
                return { ok: { session: "S", rooms: Object.fromEntries(rooms), threads, markers } };
            }
            case "subscribe": {
                const room = this.room(frame.room as "r" | "t");
                this.subscribed.set(frame.room as string, frame.mode);
                if (frame.mode === "live") replay((frame.after as Seq | undefined) ?? head);
                else if (frame.room === "r") this.live.delete(socket);
                return { ok: { ...room, members: 2, online: 1 } };
            }
            case "history":
                return { ok: this.page(frame) };
            case "read":
                this.read = Math.max(this.read, Math.min(head, frame.seq as Seq));
                return { ok: {} };
            case "send": {
                const known = frame.retry && this.log.events.find(({ key }) => key === frame.key);
                if (known) return { ok: { ...known, repeat: true } };
                return { ok: this.tell(this.log.say(frame.text as string, "me", frame.key as string)) };
            }
            default:
                return "seq" in frame ? this.change(frame) : { ok: { users: [] } };
        }
    }

    private change({ op, seq, emoji, text }: Frame): object {
        const message = this.log.messages().find((one) => one.seq === seq && !one.deleted);
        if (!message) return NOT_FOUND;
        const has = message.reactions.some((reaction) => reaction.me && reaction.emoji === emoji);
        const repeats = { react: has, unreact: !has, pin: message.pinned, unpin: !message.pinned };
        if (repeats[op as keyof typeof repeats]) return { ok: { repeat: true } };
        const type = {
            react: "reaction.added",
            unreact: "reaction.removed",
            pin: "message.pinned",
            unpin: "message.unpinned",
            edit: "message.edited",
            delete: "message.deleted",
        }[op];
        const data = JSON.parse(JSON.stringify({ target: seq, emoji, text, mentions: NOBODY }));
        return { ok: { event_seq: this.tell(this.log.add("me", type as "message.edited", data)).seq } };
    }
}
