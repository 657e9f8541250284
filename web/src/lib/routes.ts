/** Builds the URLs of all views. */

import type { CommunityId, RoomId, Seq } from "@hubbub/sdk";

export const routes = {
    home: "/",
    signIn: "/sign-in",
    register: "/register",
    invite: (code: string) => `/invite/${encodeURIComponent(code)}`,
    /** The list of direct messages. */
    direct: "/direct",
    inbox: (tab?: string) => `/inbox${tab ? `/${tab}` : ""}`,
    room: (room: RoomId) => `/rooms/${room}`,
    message: (room: RoomId, seq: Seq) => `/rooms/${room}/${seq}`,
    /** A pane beside a room: `thread/ROOM`, `threads`, `members`, `pins`. */
    pane: (room: RoomId, pane: string) => `/rooms/${room}/${pane}`,
    /** A thread beside its room, or one message in it. */
    thread: (room: RoomId, thread: RoomId, seq: Seq | null = null) =>
        `/rooms/${room}/thread/${thread}${seq ? `/${seq}` : ""}`,
    /** A room's public page, rendered by the node. */
    published: (community: CommunityId, room: RoomId) => `/c/${community}/${room}`,
    community: (community: CommunityId) => `/communities/${community}`,
    /** Without a section, a phone lists the sections and a wider screen opens the first. */
    communitySettings: (community: CommunityId, section?: string) =>
        `/communities/${community}/settings${section ? `/${section}` : ""}`,
    settings: (section?: string) => `/settings${section ? `/${section}` : ""}`,
    operator: (section?: string) => `/operator${section ? `/${section}` : ""}`,
} as const;
