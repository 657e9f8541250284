/** A browser whose storage is full or forbidden. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { safeStorage } from "../js/api.js";

const refuse = () => {
    throw new Error("QuotaExceededError");
};

test("what a full storage does not take lasts for the page, and the old value is gone", () => {
    const kept = new Map([["token", "spent"]]);
    const storage = safeStorage(() => ({ getItem: (key) => kept.get(key) ?? null, setItem: refuse, removeItem: (key) => kept.delete(key) }));
    storage.setItem("token", "new");
    assert.deepEqual([storage.getItem("token"), kept.size], ["new", 0]);
});

test("a forbidden storage is one that forgets", () => {
    const storage = safeStorage(refuse);
    storage.setItem("token", "new");
    assert.equal(storage.getItem("token"), "new");
    storage.removeItem("token");
    assert.equal(storage.getItem("token"), null);
});
