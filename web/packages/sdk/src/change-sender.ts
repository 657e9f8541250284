/**
 * One attempt to send a change. Unlike messages, changes have no idempotency key, so a retry first searches the room's
 * log for the earlier attempt. Resending blindly could apply an edit twice, or undo someone's later change.
 */

import type { Api } from "./api.ts";
import { isEventOf, type QueuedChange } from "./change.ts";
import type { Connection } from "./connection.ts";
import { asRefusal, Refusal } from "./refusal.ts";
import type { State } from "./state.ts";
import type { Message, Page, RoomEvent, Seq } from "./types.ts";

const LOG_PAGE = 100;
/** An attempt commits within seconds, so its event, if there is one, is among the next 1,000. */
const LOG_PAGES_MAX = 10;

export class ChangeSender {
    constructor(
        private readonly state: State,
        private readonly api: Api,
        private readonly connection: () => Connection | null,
    ) {}

    /** Returns the seq of the change's event, or 0 if it changed nothing. `tried` is called just before the request. */
    async send(queued: QueuedChange, tried: () => void): Promise<Seq> {
        const { op, ...fields } = queued.change;
        const { restoredAt } = this.state;
        const isRepeat = queued.triedAfter !== undefined;
        if (queued.restoredAt !== restoredAt) await this.checkMessage(queued);
        else if (queued.triedAfter) {
            const seq = await this.findEvent(queued, queued.triedAfter);
            if (seq) return seq;
        }
        const connection = this.connection();
        // A restore in the meantime invalidates the checks above.
        if (!connection || restoredAt !== this.state.restoredAt) throw Refusal.disconnected();
        tried();
        try {
            const answer = await connection.request(op, fields);
            return "event_seq" in answer ? answer.event_seq : 0;
        } catch (error) {
            if (isRepeat && op === "delete" && asRefusal(error).code === "not_found") return 0;
            throw error;
        }
    }

    /** Refuses unless the seq still names the message that the person saw. */
    private async checkMessage({ change: { room, seq }, ts }: QueuedChange): Promise<void> {
        const message = await this.api.call<Message>("GET", `/v1/rooms/${room}/messages/${seq}`);
        if (message.ts !== ts) throw new Refusal({ code: "not_found", message: "That message no longer exists." });
    }

    private async findEvent({ change }: QueuedChange, from: Seq): Promise<Seq | undefined> {
        const me = this.state.me.get()?.id;
        for (let page = 0, after = from; page < LOG_PAGES_MAX; page++) {
            const path = `/v1/rooms/${change.room}/events?after=${after}&limit=${LOG_PAGE}`;
            const { items } = await this.api.call<Page<RoomEvent>>("GET", path);
            const found = items.find((event) => isEventOf(change, event, me));
            if (found || items.length < LOG_PAGE) return found?.seq;
            after = items.at(-1)?.seq ?? after;
        }
        return undefined;
    }
}
