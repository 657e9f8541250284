/** A node in memory with one community, "Sea", whose room "general" (`r`) has a log. Tests add the REST routes they need. */

import type { Category, Push, Role, Room, Seq, User } from "@hubbub/sdk";
import { FakeSocket, type Frame, HELLO, wholeList } from "../../packages/sdk/test/fakes.ts";
import { Log } from "../../packages/sdk/test/log.ts";

/** A user whose id and username are the first name in lower case. */
export function user(display: string): User {
    const name = display.replace(/ .*/, "").toLowerCase();
    return { id: name, name, display, avatar: null, created_at: HELLO.time };
}

export const ME: User = { ...user("Ada"), id: "me" };
const COMMUNITY = { id: "c", name: "Sea" };

export const page = <T>(items: T[], next: string | null = null) => ({ items, next });

/** An error answer, for a route to return. */
export const refusal = (status: number, code: string, message: string, details: object = {}): Response =>
    new Response(JSON.stringify({ error: { code, message, ...details } }), { status });

export interface Call {
    query: Record<string, string>;
    body: Record<string, unknown>;
}

type Route = (call: Call) => unknown;

export class FakeNode {
    readonly log = new Log();
    /** The last message of "general" that was read; all of them if this is not set. */
    read: Seq | undefined;
    readonly rooms: Partial<Room>[] = [{ id: "r", name: "general" }];
    /** The other members of the community. */
    readonly people: User[] = [];
    /** The community's data in `sync`, other than its rooms. */
    readonly list: { details?: object; roles?: Role[]; categories?: Category[] } = {};
    /** A message with this text is refused. */
    refusedText: string | undefined;
    private socket: FakeSocket | undefined;
    private readonly routes = new Map<string, Route>();

    constructor() {
        this.on("GET /v1/users/@me", () => ME);
        this.on("GET /v1/users", () => page(this.people));
        this.on("GET /v1/communities/c/members", ({ query: { q = "" } }) =>
            page(this.people.filter(({ name }) => name.startsWith(q)).map((user) => ({ user, roles: [] }))),
        );
    }

    /** Answers a route such as `GET /v1/search`. Returns the list to which its calls are added. */
    on(route: string, answer: Route): Call[] {
        const calls: Call[] = [];
        this.routes.set(route, (call) => {
            calls.push(call);
            return answer(call);
        });
        return calls;
    }

    push<P extends Push>(event: P): P {
        this.socket?.say(event);
        return event;
    }

    /** Pushes changes to `rooms` and `list`. */
    pushList(): void {
        this.socket?.say({ ev: "sync", ...this.synced() });
    }

    private synced() {
        return wholeList({ ...COMMUNITY, ...this.list.details }, this.listRooms(), {
            roles: this.list.roles,
            categories: this.list.categories,
        });
    }

    async fetch(url: string, { method, body }: RequestInit): Promise<Response> {
        const { pathname, searchParams } = new URL(url, location.origin);
        const route = this.routes.get(`${method} ${pathname}`);
        if (!route) return refusal(404, "not_found", `no route for ${method} ${pathname}`);
        const answer = await route({ query: Object.fromEntries(searchParams), body: JSON.parse(String(body ?? "{}")) });
        return answer instanceof Response ? answer : new Response(JSON.stringify(answer ?? null));
    }

    connect(): FakeSocket {
        const socket = new FakeSocket();
        socket.answer = (frame) =>
            frame.op === "send" && frame.text === this.refusedText
                ? { error: { code: "forbidden", message: "a rule does not allow this" } }
                : { ok: this.answer(frame) };
        queueMicrotask(() => socket.say({ ...HELLO, time: new Date().toISOString() }));
        this.socket = socket;
        return socket;
    }

    private listRooms() {
        return this.rooms.map((room) => {
            const head = room.id === "r" ? this.log.events.length : 0;
            const read = Math.min(this.read ?? head, head);
            return { community: "c", kind: "text", parent: null, head, read, mentions: 0, ...room };
        });
    }

    private answer(frame: Frame): object {
        const rooms = this.listRooms();
        switch (frame.op) {
            case "identify":
                return { session: "S", user: ME, communities: [], rooms: [] };
            case "sync":
                return this.synced();
            case "subscribe":
                return { ...rooms.find(({ id }) => id === frame.room), permissions: "3", members: 2, online: 1 };
            case "history":
                return { ...this.log.page(frame as object), users: this.people };
            case "send":
                return this.push(this.log.say(String(frame.text), ME.id, String(frame.key)));
            default:
                return { users: [] };
        }
    }
}
