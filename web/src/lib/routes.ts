/** Every view is a URL. Paths are made here and nowhere else. */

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
    /** Its page on the web, which the node draws. */
    published: (community: CommunityId, room: RoomId) => `/c/${community}/${room}`,
    community: (community: CommunityId) => `/communities/${community}`,
    /** Without a section a phone shows the list of them, a wider screen the first. */
    communitySettings: (community: CommunityId, section?: string) =>
        `/communities/${community}/settings${section ? `/${section}` : ""}`,
    settings: (section?: string) => `/settings${section ? `/${section}` : ""}`,
    operator: (section?: string) => `/operator${section ? `/${section}` : ""}`,
} as const;
