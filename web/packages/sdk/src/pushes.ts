/** Applies the server's pushes to `state`. */

import type { Directory } from "./directory.ts";
import { newMentions } from "./mentions.ts";
import type { People } from "./people.ts";
import { withHead, withRead } from "./rooms.ts";
import type { State } from "./state.ts";
import type { Timelines } from "./timelines.ts";
import type { Push, RoomEvent, RoomId } from "./types.ts";

export class Pushes {
    constructor(
        private readonly state: State,
        private readonly people: People,
        private readonly timelines: Timelines,
        private readonly directory: Directory,
        private readonly inThread: (room: RoomId) => void,
    ) {}

    receive(push: Push): void {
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
            case "nickname": {
                const user = this.state.users.get(push.user);
                const { [push.community]: _, ...nicknames } = user?.nicknames ?? {};
                if (push.nickname) nicknames[push.community] = push.nickname;
                if (!user) break;
                this.people.learn([{ ...user, nicknames }]);
                // Those with the old or the new name may have lost or gained a namesake.
                const names = [user.nicknames?.[push.community] ?? user.display, push.nickname ?? user.display];
                for (const id of this.state.users.keys()) {
                    const other = this.state.users.get(id);
                    if (other && names.includes(other.nicknames?.[push.community] ?? other.display))
                        this.people.refresh(id);
                }
                break;
            }
            case "unread":
                this.state.changeRoom(push.room, (room) => withHead(room, push.head, push.mentions));
                if (this.timelines.unreadHeads.get(push.room) !== push.head) this.inThread(push.room);
                this.timelines.unreadHeads.set(push.room, push.head);
                break;
            case "read":
                this.state.changeRoom(push.room, (room) => withRead(room, push.seq));
                break;
            case "user": {
                // These are signals, not fields of the account.
                if (push.conversation) break;
                this.state.preferences.set(null);
                if (/_changed/.test(`${Object.keys(push)}`)) break;
                const { ev: _, ...changed } = push;
                const me = this.state.me.get();
                if (!me) break;
                // With an id it is the whole account, in which a removed field is absent.
                const account = changed.id ? (changed as typeof me) : { ...me, ...changed };
                this.state.me.set(account);
                this.people.learn([account]);
                break;
            }
            case "draft":
            case "notification_level":
                this.state.preferences.set(null);
                break;
            case "sync":
                this.directory.apply(push);
                break;
            case "notify":
            case "thread": {
                // In a thread, or in a conversation that somebody has just begun.
                const isKnown = this.state.rooms.get().has(push.room);
                if (isKnown) this.state.changeRoom(push.room, (room) => withHead(room, push.seq));
                else void this.directory.find(push.room, [push.seq, push.seq - 1]);
                break;
            }
        }
    }

    private event(event: RoomEvent): void {
        const { room, type, data } = event;
        const target = "target" in data ? data.target : null;
        const before = this.timelines.get(room).messages.find(({ seq }) => seq === target);
        this.timelines.event(event);
        const me = this.state.me.get()?.id;
        const isNews = type === "message.created" && event.by !== me && !data.imported && !data.moved;
        this.state.changeRoom(room, (entry) => {
            const mentions = me && event.seq > entry.head ? newMentions(event, before, me, entry.read) : 0;
            // A read room stays read after an event that does not count as unread.
            if (!isNews && mentions <= 0 && entry.read >= entry.head) return withRead(entry, event.seq);
            return withHead(entry, event.seq, Math.max(0, entry.mentions + mentions));
        });
        if (type === "message.created") this.people.hasSent(room, event.by);
        if (type === "message.created" || type === "message.deleted") this.inThread(room);
        // `sync` pushes changes to listed rooms, but not to threads.
        if (this.state.rooms.get().get(room)?.parent === null) return;
        if (type === "room.updated") {
            const { name, archived } = data;
            this.state.changeRoom(room, (entry) => ({
                ...entry,
                name: name ?? entry.name,
                archived: archived ?? entry.archived,
            }));
            // The user's permissions may have changed.
            if (Object.keys(data).join() !== "name") void this.timelines.enter(room);
        }
        if ((type === "member.left" || type === "member.removed") && data.user === me) this.state.removeRoom(room);
    }
}
