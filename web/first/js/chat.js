/** The signed-in page: the room list, the open room, and the polling that keeps both up to date. */

import { call, load, save, signOut } from "./api.js";
import { acceptInvite, readRoomGroups, showInvite, showNewCommunity } from "./communities.js";
import { composerFor } from "./composer.js";
import { clone, HOME, showPage } from "./dom.js";
import { inviteCode } from "./forms.js";
import { RoomLog } from "./room.js";

const POLL_MS = 1_000;
const ROOM_LIST_POLL_MS = 5_000;
const LAST_ROOM_KEY = "hubbub.room";

let page;
let groups = null;
let groupsReadAt = 0;
let log = null;

export async function showChat() {
    page = showPage("chat-page");
    page.skip.onclick = focusComposer;
    page.newCommunity.onclick = showNewCommunity;
    page.signOut.onclick = () => signOut().then(() => location.reload());
    page.groups.onclick = () => page.sidebar.hidePopover();
    if (inviteCode()) await join(inviteCode());
    window.onhashchange = () => navigate().catch(showError);
    poll();
}

async function join(code) {
    try {
        await acceptInvite(code);
    } catch (error) {
        // Keep the code in the address for the sign-in page, or for a reload once the server is back.
        if (error.code !== "not_found") return showError(error);
        page.notice.textContent = "That invite is no longer valid.";
    }
    history.replaceState(null, "", HOME + location.hash);
}

async function poll() {
    try {
        if (!document.hidden || !groups) await update();
        page.connection.textContent = "";
    } catch (error) {
        if (error.code === "signed_out") return location.reload();
        const text = error.code === "offline" ? "Reconnecting…" : error.message;
        if (page.connection.textContent !== text) page.connection.textContent = text;
    }
    setTimeout(poll, POLL_MS);
}

async function update() {
    if (Math.abs(Date.now() - groupsReadAt) >= ROOM_LIST_POLL_MS) await updateRoomList();
    await log?.update();
}

async function updateRoomList() {
    const [me, latest] = await Promise.all([call("GET", "/users/@me"), readRoomGroups()]);
    groupsReadAt = Date.now();
    page.person.textContent = me.display || me.name;
    // Redrawing an unchanged list would take the keyboard focus away.
    if (JSON.stringify(latest) === JSON.stringify(groups)) return;
    groups = latest;
    page.groups.replaceChildren(...groups.map(drawGroup));
    selectRoom();
}

function drawGroup(group) {
    const section = clone("room-group");
    section.name.textContent = group.name;
    section.invite.hidden = !group.id;
    section.invite.ariaLabel = `Invite people to ${group.name}`;
    section.invite.onclick = () => showInvite(group).catch(showError);
    const link = ({ id, name }) => Object.assign(clone("room-link").root, { href: `#${id}`, textContent: name });
    section.rooms.append(...group.rooms.map(link));
    return section.root;
}

const allRooms = () => groups?.flatMap((group) => group.rooms) ?? [];
const findRoom = (id) => allRooms().find((room) => room.id === id);

async function navigate() {
    page.notice.textContent = "";
    if (!findRoom(location.hash.slice(1))) await updateRoomList();
    selectRoom();
    await log?.update();
}

/** Shows the room in the address, or else the last one used, or else the first. */
function selectRoom() {
    const room = findRoom(location.hash.slice(1)) ?? findRoom(load(LAST_ROOM_KEY)) ?? allRooms()[0];
    page.title.textContent = room ? `# ${room.name}` : "Welcome";
    document.title = room ? `#${room.name} · Hubbub` : "Hubbub";
    if (!room) return showWelcome();
    history.replaceState(null, "", `#${room.id}`);
    for (const a of page.groups.querySelectorAll("a")) a.ariaCurrent = a.hash === location.hash ? "page" : null;
    if (room.id !== log?.room.id) openRoom(room);
}

function openRoom(room) {
    save(LAST_ROOM_KEY, room.id);
    log = new RoomLog(room, showError);
    page.content.replaceChildren(log.root, composerFor(room, () => log?.room.id === room.id && log.showEnd()));
    // On a touch screen, focusing would open the keyboard over the messages.
    if (matchMedia("(hover: hover)").matches) focusComposer();
}

function showWelcome() {
    log = null;
    const welcome = clone("welcome");
    welcome.newCommunity.onclick = showNewCommunity;
    page.content.replaceChildren(welcome.root);
}

function focusComposer() {
    document.getElementById("composer")?.focus();
}

function showError(error) {
    // The next successful poll clears the connection banner; a notice stays until the user changes rooms.
    const banner = error.code === "offline" ? page.connection : page.notice;
    banner.textContent = error.message;
}
