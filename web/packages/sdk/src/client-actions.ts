/** The user actions of a `Client`. `client.ts` creates and wires the components behind them. */

import type { Api } from "./api.ts";
import type { Changes } from "./changes.ts";
import type { ClientEvents } from "./client-options.ts";
import type { Connection } from "./connection.ts";
import type { Directory } from "./directory.ts";
import { Emitter } from "./emitter.ts";
import type { Outbox } from "./outbox.ts";
import type { ReadMarkers } from "./read-markers.ts";
import { Refusal } from "./refusal.ts";
import type { RoomEntry } from "./rooms.ts";
import type { State } from "./state.ts";
import type { AnswerOf, Attachment, FieldsOf, Op, RoomId, Seq, Status, UserId } from "./types.ts";

export abstract class ClientActions extends Emitter<ClientEvents> {
    abstract readonly api: Api;
    abstract readonly state: State;
    abstract readonly directory: Directory;
    abstract readonly outbox: Outbox;
    protected abstract readonly changes: Changes;
    protected abstract readonly markers: ReadMarkers;
    protected abstract connection: Connection | null;

    /** Makes a request on the WebSocket; refuses with `disconnected` while there is none. */
    request<O extends Op, F extends FieldsOf<O>, T = AnswerOf<O>>(op: O, fields: F): Promise<T>;
    /** For ops and fields that this SDK's contract does not have. Nothing is checked. */
    request<T>(op: string, fields: object): Promise<T>;
    request(op: Op, fields: object): Promise<unknown> {
        return this.connection?.request(op, fields) ?? Promise.reject(Refusal.disconnected());
    }

    /** Shows a message at once, sends it and returns its key. The row is later confirmed or shows a refusal. */
    send(
        room: RoomId,
        text: string,
        replyTo: Seq | null = null,
        alsoToRoom?: boolean,
        files?: readonly Attachment[],
    ): string {
        return this.outbox.send(room, text, replyTo, alsoToRoom, files);
    }

    /** Sends a refused message once more, under the same key. */
    retry(room: RoomId, key: string): void {
        this.outbox.retry(room, key);
    }

    discard(room: RoomId, key: string): void {
        this.outbox.discard(room, key);
    }

    /** Refused without a connection. Once sent, it is applied exactly once, even across a disconnect or reload. */
    edit(room: RoomId, seq: Seq, text: string): Promise<unknown> {
        return this.changes.add({ op: "edit", room, seq, text });
    }

    /** Like `edit`. */
    delete(room: RoomId, seq: Seq, reason?: string): Promise<unknown> {
        return this.changes.add({ op: "delete", room, seq, ...(reason ? { reason } : {}) });
    }

    /** Shown at once, sent when there is a connection, and rolled back if the server refuses it. */
    async react(room: RoomId, seq: Seq, emoji: string, on = true): Promise<void> {
        await this.changes.add({ op: on ? "react" : "unreact", room, seq, emoji });
    }

    /** Like `react`. */
    pin(room: RoomId, seq: Seq, on = true): Promise<unknown> {
        return this.changes.add({ op: on ? "pin" : "unpin", room, seq });
    }

    /** A room or thread by its id, looked up and added to `state.rooms` if it is not there. */
    findRoom(id: RoomId): Promise<RoomEntry | undefined> {
        return this.directory.find(id);
    }

    /** The thread of a message, created if there is none. */
    thread(room: RoomId, seq: Seq, title?: string): Promise<AnswerOf<"thread">> {
        return this.request("thread", { room, seq, ...(title ? { title } : {}) });
    }

    /** Marks a room as read up to `seq`. */
    read(room: RoomId, seq: Seq): void {
        this.markers.read(room, seq);
    }

    /** Like `read`, but never further: in a room that is not open, `read` takes the known head to mean the end. */
    readExactly(room: RoomId, seq: Seq): void {
        this.markers.add(room, seq);
    }

    async setPresence(status: Exclude<Status, "offline">, text?: string, emoji?: string): Promise<void> {
        const fields = { status, ...(text ? { text } : {}), ...(emoji ? { emoji } : {}) };
        await this.request("presence", fields);
        const me = this.state.me.get();
        if (me) this.state.presence.set(me.id, { user: me.id, ...fields });
    }

    /** The direct conversation with these people, created if there is none. */
    async openDirect(users: readonly UserId[]): Promise<RoomId> {
        const room = await this.api.call<{ id: RoomId }>("POST", "/v1/dms", { users });
        await this.directory.read(null);
        return room.id;
    }
}
