/** Listing, creating and joining communities, and inviting people to them. */

import { call, list } from "./api.js";
import { clone, HOME, onSubmit } from "./dom.js";

/** The user's rooms as `[{id, name, rooms}]`: one group per community, then direct messages, which have no `id`. */
export async function readRoomGroups() {
    const [communities, direct] = await Promise.all([list("/communities"), list("/dms")]);
    const group = (id, name, rooms) => ({ id, name, rooms: rooms.map(brief) });
    const read = async ({ id, name }) => group(id, name, await list(`/communities/${id}/rooms`));
    const groups = await Promise.all(communities.map(read));
    return direct.length ? [...groups, group(null, "Direct", direct)] : groups;
}

const brief = ({ id, name }) => ({ id, name: name || "Direct message" });

/** Asks for a name, creates the community and opens its first room. */
export function showNewCommunity() {
    const dialog = showDialog("community-dialog");
    onSubmit(dialog.form, async ({ name }) => {
        const { id } = await call("POST", "/communities", { name: name.trim() });
        dialog.root.close();
        openFirst(await list(`/communities/${id}/rooms`));
    });
}

export async function acceptInvite(code) {
    const { rooms } = await call("POST", `/invites/${encodeURIComponent(code)}`, {});
    openFirst(rooms);
}

function openFirst([room]) {
    if (room) location.hash = room.id;
}

export async function showInvite({ id, name }) {
    const { code } = await call("POST", `/communities/${id}/invites`, {});
    const dialog = showDialog("invite-dialog");
    dialog.name.textContent = name;
    dialog.link.value = `${location.origin}${HOME}?invite=${encodeURIComponent(code)}`;
    onSubmit(dialog.form, () => {
        dialog.link.select();
        // Unlike `navigator.clipboard`, this also works over plain HTTP.
        if (!document.execCommand("copy")) throw new Error("Copying failed. Please copy the link yourself.");
        dialog.root.close();
    });
}

function showDialog(id) {
    const dialog = clone(id);
    dialog.cancel.onclick = () => dialog.root.close();
    dialog.root.onclose = () => dialog.root.remove();
    document.body.append(dialog.root);
    dialog.root.showModal();
    return dialog;
}
