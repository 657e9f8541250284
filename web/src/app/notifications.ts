/** Notifies the reader: in the page while it is visible, otherwise through the browser. */

import { type NotifyReason, type Push, type RoomEntry, type RoomId, readMessage, type Seq } from "@hubbub/sdk";
import { useEffect } from "react";
import { navigate } from "wouter/use-browser-location";
import { client, nameAt } from "@/lib/client.ts";
import { levelOf } from "@/lib/notification-levels.ts";
import { preferences } from "@/lib/preferences.ts";
import { routes } from "@/lib/routes.ts";
import { load, save } from "@/lib/storage.ts";
import { text } from "@/lib/text/text.ts";
import { wordsOf } from "@/parts/files/kind.ts";
import { excerptOf } from "@/parts/markdown/excerpt.ts";
import { myStatus, receiveMyStatus } from "@/parts/person/my-status.ts";
import { allowNotifications } from "@/parts/room/allow-notifications.ts";
import { isQuiet, notificationSettings } from "@/parts/room/quiet-hours.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { renewPush } from "@/parts/room/web-push.ts";
import { toast } from "@/ui/toasts.tsx";

type Reason = NotifyReason | "news";

/** How long to wait for a sign that the person is reading the room on another device. */
const READ_MS_MAX = 500;
/** Characters shown of a message, and of a thread's title. */
const BODY_MAX = 140;
const TITLE_MAX = 40;

export function useNotifications(): void {
    useEffect(() => {
        renewPush().catch(() => {});
        const ends = [
            client.on("notify", ({ room, seq, reason }) => void notifyOf(room, seq, reason)),
            client.on("push", onPush),
            client.on("restored", () => notified.clear()),
        ];
        return () => ends.forEach((end) => void end());
    }, []);
}

/** Notifies of reminders, of followed threads, and of every message in rooms whose level is `all`. */
function onPush(push: Push): void {
    if (push.ev === "reminder") remind(push.room, push.seq);
    if (push.ev === "thread" && client.state.notificationLevels.get()[push.room] !== "mentions") {
        // A mention in the same message arrives first and takes precedence.
        void notifyOf(push.room, push.seq, "news");
    }
    const isUnread = push.ev === "unread";
    // The open room pushes each message; once the page has been hidden for a while, `unread` instead.
    const isMessage = push.ev === "room" && push.type === "message.created";
    if ((!isUnread && !isMessage) || levelOf(push.room) !== "all") return;
    // The level of a room covers its threads only for their followers.
    if (entryOf(push.room)?.parent && !client.state.notificationLevels.get()[push.room]) return;
    void notifyOf(push.room, isUnread ? push.head : push.seq, "news");
}

function remind(room: RoomId, seq: Seq): void {
    const [title, path] = [text("notify.reminder"), routes.message(room, seq)];
    if (isPageActive() || !preferences().notify || !show(`${room} ${seq}`, title, "", path))
        toast(title, { label: text("notify.show"), run: () => navigate(path) });
}

/** Prevents duplicates: a mention in a room with the level `all` is reported twice. */
const notified = new Set<string>();
/** Old entries can be dropped, since the two reports of a message arrive moments apart. */
const NOTIFIED_MAX = 500;

const isPageActive = () => document.visibilityState === "visible" && document.hasFocus();
const isOpen = (room: RoomId) => location.pathname.split("/").includes(room);
const entryOf = (room: RoomId | undefined) => client.state.rooms.get().get(room ?? "");

async function notifyOf(id: RoomId, seq: Seq, reason: Reason): Promise<void> {
    const key = `${id} ${seq}`;
    if (notified.has(key) || (isPageActive() && isOpen(id))) return;
    notified.add(key);
    for (const old of notified) if (notified.size > NOTIFIED_MAX) notified.delete(old);
    if (levelOf(id) === "none" || isQuiet(notificationSettings.get()?.quiet_hours, client.serverNow())) return;
    if (await isUndisturbed()) return;
    // A thread, or a room that was joined a moment ago, may not be known yet.
    const [room, message] = await Promise.all([
        client.findRoom(id).catch(() => undefined),
        readMessage(client.api, id, seq).catch(() => null),
    ]);
    const parent = room?.parent?.room;
    if (room?.request || message?.imported || message?.moved || message?.deleted || levelOf(id) === "none") return;
    if (reason === "news" && message?.by === client.state.me.get()?.id) return;
    await learnNames(message ? [message.by, ...message.mentions.users] : []);
    // It may have been read in another tab or on another device.
    if (!isPageActive()) await new Promise((resolve) => setTimeout(resolve, READ_MS_MAX));
    // An edit can add a mention to a message that was read long ago.
    const isRead = (entryOf(id)?.read ?? 0) >= seq && !(message?.edited_at && entryOf(id)?.mentions);
    if (isRead) return;
    const title = titleOf(placeOf(room), nameNow(message?.by ?? "", id), reason);
    const path = pathOf(id, parent, reason === "news" ? null : seq);
    const body = excerptOf(wordsOf(message), BODY_MAX, id);
    if (!isPageActive() && preferences().notify && show(key, title, body, path)) return;
    toast(title, { label: text("notify.show"), run: () => navigate(path) });
    offerOnce();
}

/** A hidden page gets no presence pushes, not even for a status that the user sets on another device. */
async function isUndisturbed(): Promise<boolean> {
    const me = client.state.me.get()?.id ?? "";
    if (document.hidden || !client.state.presence.get(me)) await client.people.glance([me]).catch(() => {});
    const presence = client.state.presence.get(me);
    if (presence) receiveMyStatus(presence);
    return myStatus().status === "dnd";
}

function pathOf(room: RoomId, parent: RoomId | undefined, seq: Seq | null): string {
    if (parent) return routes.thread(parent, room, seq);
    return seq === null ? routes.room(room) : routes.message(room, seq);
}

function placeOf(room: RoomEntry | undefined): string {
    if (!room) return text("messages.someRoom");
    if (room.kind !== "thread") return nameOfRoom(room);
    const parent = nameOfRoom(entryOf(room.parent?.room));
    const title = excerptOf(room.name, TITLE_MAX);
    return parent ? text("messages.inThread", { room: parent, title }) : title;
}

function titleOf(room: string, name: string, reason: Reason): string {
    if (reason === "dm") return text("notify.dm", { name });
    if (reason === "keyword") return text("notify.keyword", { name, room });
    if (reason === "news") return text("notify.news", { room });
    return text(reason === "reply" ? "notify.reply" : "notify.mention", { name, room });
}

const nameNow = (user: string, room: RoomId): string =>
    nameAt(client.state.users.get(user), room) ?? text("common.someone");

/** Waits up to a second for unknown names to load. */
async function learnNames(users: readonly string[]): Promise<void> {
    for (const user of users) client.people.need(user);
    for (let tries = 0; tries < 10 && users.some((user) => !client.state.users.get(user)); tries++) {
        await new Promise((resolve) => setTimeout(resolve, 100));
    }
}

/** One notification for a message, however many tabs are open. */
function show(tag: string, title: string, body: string, path: string): boolean {
    if (!("Notification" in globalThis) || Notification.permission !== "granted") return false;
    try {
        const notification = new Notification(title, { body, tag, icon: "/icon.svg" });
        notification.onclick = () => {
            focus();
            navigate(path);
            notification.close();
        };
    } catch {
        // Phones only show notifications from a service worker, which opens `data` on a tap.
        void navigator.serviceWorker?.ready.then((worker) =>
            worker.showNotification(title, { body, tag, icon: "/icon-192.png", data: path }),
        );
    }
    return true;
}

/** Offers browser notifications once, after the first mention. */
function offerOnce(): void {
    const wasOffered = load("notify-offered", { yes: false }).yes;
    if (wasOffered || !("Notification" in globalThis) || Notification.permission !== "default") return;
    save("notify-offered", { yes: true });
    toast(text("notify.offer"), { label: text("notify.turnOn"), run: () => void allowNotifications() });
}
