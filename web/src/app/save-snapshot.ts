import type { RoomId } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { clearSnapshot, SNAPSHOT_VERSION, type Snapshot } from "@/lib/snapshot.ts";
import { load, save } from "@/lib/storage.ts";

const MESSAGES_KEPT = 60;
/** A larger snapshot would be slower to read than IndexedDB. */
const CHARACTERS_MAX = 200_000;

/**
 * Saves a snapshot of the screen whenever the page is hidden, since it may then be closed. The previous snapshot is
 * dropped as soon as it may contain removed text: on an edit, a deletion or a new connection.
 */
export function saveSnapshotOnHide(): void {
    let stopWatching: (() => void) | undefined;
    document.addEventListener("visibilitychange", () => {
        stopWatching?.();
        if (document.visibilityState !== "hidden") return;
        saveSnapshot();
        // A hidden page soon gets no more events; it learns of edits when it compares its rooms with the server.
        const room = location.pathname.split("/")[2] ?? "";
        stopWatching = client.state.timelines
            .of(room)
            .subscribe(() => client.timelines.isLive(room) || clearSnapshot());
    });
    // Closing a page that is already hidden fires no `visibilitychange`.
    addEventListener("pagehide", saveSnapshot);
    client.on("push", (push) => {
        if (push.ev === "room" && /^messages?\.(edited|deleted|purged)$/.test(push.type)) clearSnapshot();
    });
    const { connection } = client.state;
    const forgetIfConnected = () => connection.get().phase === "ready" && clearSnapshot();
    connection.subscribe(forgetIfConnected);
    forgetIfConnected();
}

export function saveSnapshot(): void {
    const me = client.state.me.get();
    // Another tab may have signed out.
    if (!me || !load("session", { signedIn: false }).signedIn) {
        clearSnapshot();
        return;
    }
    const line = lineOf(location.pathname.split("/")[2] ?? "");
    const seen = new Set(line?.messages.flatMap(({ by, mentions }) => [by, ...mentions.users]));
    const snapshot: Snapshot = {
        shape: SNAPSHOT_VERSION,
        restoredAt: client.state.restoredAt,
        me,
        communities: [...client.state.communities.get().values()],
        rooms: [...client.state.rooms.get().values()],
        lists: [...client.state.lists.get()],
        users: [...seen].map((id) => client.state.users.get(id)).filter((user) => !!user),
        line,
    };
    // Remove the stale snapshot if the new one cannot be saved.
    if (JSON.stringify(snapshot).length > CHARACTERS_MAX || !save("look", snapshot)) clearSnapshot();
}

/** The room's last messages, if its end is shown. */
function lineOf(room: RoomId): Snapshot["line"] {
    const shown = client.state.timelines.get(room);
    const line = shown?.confirmed ?? shown;
    if (!line?.loaded || line.moreAfter || line.stale) return null;
    const messages = line.messages.slice(-MESSAGES_KEPT);
    const moreBefore = line.moreBefore || messages.length < line.messages.length;
    return { room, messages, applied: line.applied, moreBefore };
}
