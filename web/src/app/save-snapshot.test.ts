import { beforeEach, expect, test } from "vitest";
import { client } from "@/lib/client.ts";
import { restoreSnapshot } from "@/lib/snapshot.ts";
import { load, save } from "@/lib/storage.ts";
import { saveSnapshot, saveSnapshotOnHide } from "./save-snapshot.ts";

const ROOM = "0AWXJ91Y80400";
const me = { id: "0AWXJ91Y80401", name: "ada", display: "Ada", avatar: null };
const message = { seq: 7, by: me.id, text: "hello", mentions: { users: [], roles: [], everyone: false } };

beforeEach(() => {
    client.state.clear();
    save("session", { signedIn: true });
    history.replaceState(null, "", `/rooms/${ROOM}`);
});

function show(): void {
    client.state.me.set(me as never);
    client.state.users.set(me.id, me as never);
    client.timelines.apply(ROOM, { type: "kept", messages: [message as never], applied: 9, moreBefore: false });
}

test("snapshot restores the last screen", () => {
    show();
    saveSnapshot();
    client.state.clear();
    restoreSnapshot();
    expect(client.timelines.get(ROOM)).toMatchObject({ loaded: true, applied: 9, messages: [message] });
    expect(client.state.users.get(me.id)?.display).toBe("Ada");
});

test("snapshot omits unconfirmed reactions", () => {
    show();
    const confirmed = client.timelines.get(ROOM);
    const reacted = { ...message, reactions: [{ emoji: "👍", count: 1, me: true }] };
    client.state.timelines.set(ROOM, { ...confirmed, messages: [reacted as never], confirmed });
    saveSnapshot();
    expect(JSON.stringify(load("look", {}))).not.toContain("👍");
});

test("snapshot is dropped on connecting", () => {
    show();
    saveSnapshot();
    saveSnapshotOnHide();
    client.state.changeConnection({ phase: "ready" });
    client.state.notifications.flush();
    expect(load("look", {})).toEqual({});
    dispatchEvent(new Event("pagehide"));
    expect(load("look", {})).toMatchObject({ line: { room: ROOM } });
});

test("snapshot is not kept after sign-out", () => {
    show();
    saveSnapshot();
    save("session", { signedIn: false });
    saveSnapshot();
    expect(load("look", {})).toEqual({});
});
