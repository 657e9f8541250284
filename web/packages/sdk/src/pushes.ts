/** Takes what the server tells on its own into `state`. */

import type { Directory } from "./directory.ts";
import { newMentions } from "./mentions.ts";
import type { People } from "./people.ts";
import { isConversation, withHead, withRead } from "./rooms.ts";
import type { State } from "./state.ts";
import type { Timelines } from "./timelines.ts";
import type { Timers } from "./timers.ts";
import type { CommunityId, Push, RoomEvent, RoomId } from "./types.ts";

/** A change of roles reaches all members at once, so their reads are spread over this time. */
const SPREAD_MS = 2_000;

export class Pushes {
    constructor(
        private readonly state: State,
        private readonly people: People,
        private readonly timelines: Timelines,
        private readonly directory: Directory,
        private readonly timers: Timers,
        private readonly inThread: (room: RoomId) => void,
    ) {}

    hear(push: Push): void {
        switch (push.ev) {
            case "room":
                this.event(push);
                break;
            case "gap":
                this.timelines.gap(push.room, push.to);
                break;
            case "typing":
                this.people.typing(push.room, push.users);
                break;
            case "presence":
                this.people.present(push.users);
                break;
            case "unread":
                this.state.changeRoom(push.room, (room) => withHead(room, push.head, push.mentions));
                this.inThread(push.room);
                if (push.mentions) void this.directory.find(push.room);
                break;
            case "read":
                this.state.changeRoom(push.room, (room) => withRead(room, push.seq));
                break;
            case "user": {
                if (push.conversation) void this.directory.read(null);
                // These are signals, not fields of the account.
                if (push.conversation || /_changed/.test(`${Object.keys(push)}`)) break;
                const { ev: _, ...changed } = push;
                const me = this.state.me.get();
                if (me) this.state.me.set({ ...me, ...changed });
                if (me) this.people.learn([{ ...me, ...changed }]);
                break;
            }
            case "community":
                if (push.removed) this.directory.forget(push.community);
                else if (push.roles_changed)
                    this.timers.set(() => this.readRights(push.community), Math.random() * SPREAD_MS);
                else if (push.permissions_changed) void this.readRights(push.community);
                else if (!push.reports) void this.directory.read(push.community);
                break;
            case "notify":
                // It also comes for a room that a new session does not follow yet.
                this.state.changeRoom(push.room, (room) => withHead(room, push.seq));
                // In a thread, or in a conversation that somebody has just begun.
                void this.directory.find(push.room);
                break;
        }
    }

    /** An open room may have become visible or readable again, and must then catch up. */
    private async readRights(community: CommunityId): Promise<void> {
        // The person may have left or signed out during the delay.
        if (!this.state.communities.get().has(community)) return;
        await this.directory.read(community);
        for (const room of this.state.rooms.get().values()) {
            if (room.community === community && this.timelines.isOpen(room.id)) void this.timelines.enter(room.id);
        }
    }

    private event(event: RoomEvent): void {
        const { room, type, data } = event;
        const target = "target" in data ? data.target : null;
        const before = this.timelines.get(room).messages.find(({ seq }) => seq === target);
        this.timelines.event(event);
        const me = this.state.me.get()?.id;
        const isNews = type === "message.created" && event.by !== me && !data.imported;
        this.state.changeRoom(room, (entry) => {
            const mentions = me && event.seq > entry.head ? newMentions(event, before, me, entry.read) : 0;
            // What is no news leaves a room read that was read.
            if (!isNews && mentions <= 0 && entry.read >= entry.head) return withRead(entry, event.seq);
            return withHead(entry, event.seq, Math.max(0, entry.mentions + mentions));
        });
        if (type === "message.created") this.people.hasSent(room, event.by);
        if (type === "message.created" || type === "message.deleted") this.inThread(room);
        if (type === "room.updated") {
            const { name, topic, archived, slow_mode_s } = data;
            this.state.changeRoom(room, (entry) => ({
                ...entry,
                name: name ?? entry.name,
                topic: topic ?? entry.topic,
                archived: archived ?? entry.archived,
                slowModeS: slow_mode_s ?? entry.slowModeS,
            }));
            // The person may be allowed other things now.
            if (this.timelines.isOpen(room)) void this.timelines.enter(room);
        }
        if (type !== "member.joined" && type !== "member.left" && type !== "member.removed") return;
        const entry = this.state.rooms.get().get(room);
        if (type !== "member.joined" && data.user === me) this.state.removeRoom(room);
        else if (entry && isConversation(entry)) void this.directory.readPeople(room).catch(() => {});
    }
}
