/** The fields and the answer of each request. Generated from docs/asyncapi.yaml by `npm run generate`: do not edit. */

import type * as server from "./server.ts";

export interface Requests {
    /** Begins a session. Refused, it is not answered: the connection is closed with 4004 or 4005. */
    identify: {
        fields: {
            /** An access token. */
            token: string;
            /** What the device calls itself. */
            device?: string;
            /** Without it, all but `sync`, which leaves `communities` and `rooms` of the answer empty. */
            intents?: ReadonlyArray<"messages" | "reactions" | "members" | "typing" | "presence" | "unread" | "sync">;
        };
        answer: {
            /** The opaque token for `resume`. */
            session: string;
            user: server.User;
            communities: Array<server.Community>;
            rooms: Array<server.RoomState>;
            /** Threads with unread mentions, newest first. */
            threads?: Array<server.RoomState>;
        };
    };
    /** Goes on with a session on a new connection; the missed events follow the answer, then `resumed`. Refused, it is not answered: the connection is closed with 4004, 4005 or 4007. */
    resume: {
        fields: {
            /** An access token. */
            token: string;
            /** The token from `identify` or the last `resume`. */
            session: string;
            cursors: Record<string, server.Seq>;
        };
        answer: {
            /** The token for the next `resume`. */
            session: string;
            rooms: Record<string, {
                head: server.Seq;
                replay?: number;
                gap?: boolean;
            }>;
            markers?: Record<string, {
                read: server.Seq;
                mentions: number;
            }>;
            /** Threads with unread mentions, newest first. */
            threads?: Array<server.RoomState>;
        };
    };
    /** Says that the client is there; at least every `heartbeat_ms`. */
    heartbeat: {
        fields: Record<string, never>;
        answer: {
            time: server.Timestamp;
        };
    };
    /** Brings a fresh access token to an open connection. */
    reauth: {
        fields: {
            /** An access token of the same session. */
            token: string;
        };
        answer: Record<string, never>;
    };
    /** Follows a room; the events after `after` follow the answer, or only new ones without it. */
    subscribe: {
        fields: {
            room: server.RoomId;
            after?: server.Seq;
            mode?: "live" | "unread";
        };
        answer: {
            head: server.Seq;
            read: server.Seq;
            mentions?: number;
            /** Decimal sum of the permission bits. */
            permissions: string;
            members: number;
            online: number;
            gap?: boolean;
        };
    };
    /** Stops following a room. */
    unsubscribe: {
        fields: {
            room: server.RoomId;
        };
        answer: Record<string, never>;
    };
    /** Sends a message; `ok` means that it is durable. A repeat keeps its key. */
    send: {
        fields: {
            room: server.RoomId;
            key: string;
            text: string;
            reply_to?: server.Seq;
            files?: ReadonlyArray<string>;
            retry?: boolean;
            also_to_room?: boolean;
        };
        answer: {
            seq: server.Seq;
            ts: server.Timestamp;
            repeat?: boolean;
        };
    };
    /** Changes the text of one's message. */
    edit: {
        fields: {
            room: server.RoomId;
            seq: server.Seq;
            text: string;
        };
        answer: {
            event_seq: server.Seq;
        };
    };
    /** Deletes a message; its place stays. */
    delete: {
        fields: {
            room: server.RoomId;
            seq: server.Seq;
            /** Why. */
            reason?: string;
        };
        answer: {
            event_seq: server.Seq;
        };
    };
    /** Reacts to a message. */
    react: {
        fields: {
            room: server.RoomId;
            seq: server.Seq;
            emoji: string;
        };
        answer: {
            event_seq: server.Seq;
        } | {
            repeat: true;
        };
    };
    /** Takes a reaction back. */
    unreact: {
        fields: {
            room: server.RoomId;
            seq: server.Seq;
            emoji: string;
        };
        answer: {
            event_seq: server.Seq;
        } | {
            repeat: true;
        };
    };
    /** Pins a message. */
    pin: {
        fields: {
            room: server.RoomId;
            seq: server.Seq;
        };
        answer: {
            event_seq: server.Seq;
        } | {
            repeat: true;
        };
    };
    /** Unpins a message. */
    unpin: {
        fields: {
            room: server.RoomId;
            seq: server.Seq;
        };
        answer: {
            event_seq: server.Seq;
        } | {
            repeat: true;
        };
    };
    /** Reads a page of messages; at most one of `before`, `after` and `around`, the newest without one. */
    history: {
        fields: {
            room: server.RoomId;
            before?: server.Seq;
            after?: server.Seq;
            around?: server.Seq;
            limit?: number;
        };
        answer: {
            messages: Array<server.Message>;
            more_before: boolean;
            more_after: boolean;
            head: server.Seq;
            users: Array<server.User>;
        };
    };
    /** Begins the thread of a message, or finds it. */
    thread: {
        fields: {
            room: server.RoomId;
            seq: server.Seq;
            /** Its title. */
            title?: string;
        };
        answer: {
            room: server.RoomId;
            created: boolean;
        };
    };
    /** Says that the user is typing; one in 3 s counts. */
    typing: {
        fields: {
            room: server.RoomId;
        };
        answer: Record<string, never>;
    };
    /** Moves the read marker forward; beyond the head counts as the head. */
    read: {
        fields: {
            room: server.RoomId;
            seq: server.Seq;
        };
        answer: Record<string, never>;
    };
    /** Sets one's presence. */
    presence: {
        fields: {
            status: "online" | "idle" | "dnd" | "invisible";
            /** A line of one's own. */
            text?: string;
            emoji?: string;
        };
        answer: Record<string, never>;
    };
    /** Asks for the presence of people, named or a stretch of a room's member list, and for `presence` and `members` pushes on change. */
    watch: {
        fields: {
            users?: ReadonlyArray<server.UserId>;
            room?: server.RoomId;
            window?: ReadonlyArray<number>;
        };
        answer: {
            users: Array<server.Presence>;
        };
    };
    /** Searches messages, as `GET /v1/search`. */
    search: {
        fields: {
            /** Words, phrases in quotes, and filters such as `from:ana`. */
            q?: string;
            community?: server.CommunityId;
            room?: server.RoomId;
            /** A person, by id or name. */
            from?: string;
            has?: "link" | "code" | "reaction";
            /** A day or time. */
            before?: string;
            /** A day or time. */
            after?: string;
            sort?: "relevance" | "newest";
            limit?: number;
            /** `next` of the page before. */
            cursor?: string;
            counts?: boolean;
            /** The time zone in which days begin. */
            zone?: string;
        };
        answer: {
            items: Array<server.SearchHit>;
            total: number;
            complete: boolean;
            indexed_through: Record<string, server.Timestamp>;
            next: string | null;
            threads: Array<{
                room: server.RoomId;
                parent: {
                    room: server.RoomId;
                    seq: server.Seq;
                };
                title: string;
            }>;
            users: Array<server.User>;
            counts: {
                rooms: Array<{
                    room: server.RoomId;
                    count: number;
                }>;
                authors: Array<{
                    user: server.UserId;
                    count: number;
                }>;
            } | null;
            corrections: Array<{
                word: string;
                instead: Array<string>;
            }>;
            hints?: Array<{
                field: string;
                message: string;
            }>;
        };
    };
    /** Follows the room lists and badges of all the user's communities and conversations; `sync` pushes follow the answer. */
    sync: {
        fields: {
            /** The cursor of each list that the client holds, by community or `conversations`. */
            cursors?: Record<string, string>;
            /** As in `visibility`. */
            hidden?: boolean;
            /** Asks for the user's preferences too: the cursor of those that the client holds, or empty. */
            preferences?: string;
        };
        answer: {
            lists?: Array<server.ListChange>;
            left?: Array<server.CommunityId>;
            badges?: Record<string, Array<number>>;
            preferences?: server.Preferences;
            /** The followed threads that are unread. */
            threads?: Array<server.RoomState>;
        };
    };
    /** Says whether anybody looks at the client. A hidden one gets no `typing` and no `presence`. */
    visibility: {
        fields: {
            hidden: boolean;
        };
        answer: Record<string, never>;
    };
}
