/** The message form. Text stays in the field until the server has stored it, so there is no outbox. */

import { call } from "./api.js";
import { clone, onSubmit } from "./dom.js";

/** One form per visited room, so that drafts survive switching rooms. */
const forms = new Map();

export function composerFor(room, onSent) {
    if (!forms.has(room.id)) forms.set(room.id, createForm(room, onSent));
    return forms.get(room.id);
}

function createForm(room, onSent) {
    const { root: form, input } = clone("message-form");
    let attempt = null;
    input.placeholder = `Message #${room.name}`;
    input.onkeydown = (event) => {
        if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
        event.preventDefault();
        form.requestSubmit();
    };
    onSubmit(form, async () => {
        if (!input.value.trim()) return;
        // A retry reuses the key, so the message is stored once even if only the answer was lost.
        if (attempt?.text !== input.value) attempt = { text: input.value, key: newKey() };
        await send(room, attempt, input);
        attempt = null;
        onSent();
    });
    return form;
}

async function send(room, { text, key }, input) {
    input.readOnly = true;
    try {
        await call("POST", `/rooms/${room.id}/messages`, { text }, { "idempotency-key": key });
        input.value = "";
    } catch (error) {
        throw new Error(`Not sent. ${error.message}`);
    } finally {
        input.readOnly = false;
    }
}

/** A version 7 UUID, which the server looks up fastest. */
function newKey() {
    const time = Date.now().toString(16).padStart(12, "0");
    const random = Array.from(crypto.getRandomValues(new Uint8Array(18)), (byte) => (byte % 16).toString(16)).join("");
    return `${time.slice(0, 8)}-${time.slice(8)}-7${random.slice(0, 3)}-8${random.slice(3, 6)}-${random.slice(6)}`;
}
