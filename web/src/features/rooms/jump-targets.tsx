/** The destinations and actions of the quick switcher. */

import { type Community, isConversation, isUnread } from "@hubbub/sdk";
import {
    Compass,
    Inbox,
    Keyboard,
    LogOut,
    MessageCirclePlus,
    Moon,
    Plus,
    Search,
    Server,
    Settings,
    Sun,
    Ticket,
    UserPlus,
} from "lucide-react";
import { type ReactNode, useMemo } from "react";
import { navigate } from "wouter/use-browser-location";
import { client, useCommunities, useMe } from "@/lib/client.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { setPreferences } from "@/lib/preferences.ts";
import { recentRooms } from "@/lib/recent-rooms.ts";
import { routes } from "@/lib/routes.ts";
import { signOut } from "@/lib/sign-out.ts";
import { type Key, text } from "@/lib/text/text.ts";
import type { Person } from "@/parts/person/find-people.ts";
import { type OpenDialog, openDialog } from "@/parts/room/open-dialog.ts";
import { RoomIcon } from "@/parts/room/room-icon.tsx";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { openSearch } from "@/parts/search/open-search.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { useChosen } from "./chosen-community.ts";
import { isBlank, isListed } from "./direct-order.ts";
import type { Findable } from "./quick-search.ts";
import type { Lookup } from "./use-lookup.ts";

export interface Target extends Findable {
    readonly key: string;
    readonly icon: ReactNode;
    readonly note: string;
    readonly isUnread?: boolean;
    /** Its URL. A conversation may have to be created first. */
    readonly path?: () => string | Promise<string>;
    /** The action, for a target that is not a destination. */
    readonly run?: () => unknown;
}

export function useTargets(query: string, lookup: Lookup): Target[] {
    const hasQuery = query.trim() !== "";
    const rooms = useRoomTargets(hasQuery);
    const communities = useCommunities();
    const actions = useActions();
    // An empty query lists only destinations, to keep the list short.
    if (!hasQuery) return rooms;
    const known = new Set(rooms.map(({ key }) => key));
    const open = lookup.communities.filter(({ id }) => !communities.has(id));
    return [
        ...rooms,
        ...peopleTargets(lookup.people).filter(({ key }) => !known.has(key)),
        ...[...communities.values()].map((community) => communityTarget(community, "switcher.community", 6)),
        ...actions,
        ...open.map((community) => communityTarget(community, "switcher.openCommunity", -5)),
    ];
}

/** Offers to search the messages for the query. */
export const searchTarget = (query: string): Target => ({
    key: "search",
    name: text("switcher.search", { query }),
    icon: <Search size={18} />,
    note: text("switcher.messages"),
    weight: 0,
    run: () => openSearch(query),
});

function useRoomTargets(hasQuery: boolean): Target[] {
    const rooms = useListedRooms();
    const communities = useCommunities();
    return useMemo(() => {
        const recent = recentRooms();
        const places = [...rooms.values()].filter(
            (room) =>
                room.kind !== "thread" &&
                !room.archived &&
                !room.request &&
                (hasQuery ? !isBlank(room) : isListed(room)),
        );
        return places.map((room) => {
            const at = recent.indexOf(room.id);
            const isOpen = location.pathname.startsWith(routes.room(room.id));
            const [other] = room.kind === "dm" ? room.people : [];
            const person = other ? client.state.users.get(other) : null;
            const username = person?.name;
            const likelihood = 2 + (at >= 0 ? Math.max(0, 18 - at) : 0) + (isUnread(room) ? 6 : 0);
            // The open room ranks low, unless it is a conversation: a typed name most likely means that person.
            const whenOpen = hasQuery && isConversation(room) ? 27 : 1;
            return {
                key: other ?? room.id,
                name: isConversation(room) ? nameOfRoom(room) : room.name,
                words: otherNames(username ?? "", person?.nicknames),
                icon: <RoomIcon room={room} />,
                note: username ? `@${username}` : (communities.get(room.community ?? "")?.name ?? ""),
                isUnread: isUnread(room),
                weight: isOpen ? whenOpen : likelihood,
                standing: "familiar",
                path: () => routes.room(room.id),
            };
        });
    }, [rooms, communities, hasQuery]);
}

/** What finds a person besides their display name, the account name first. */
const otherNames = (name: string, nicknames: Person["nicknames"] = {}) => [name, ...Object.values(nicknames)].join(" ");

/** People without a conversation. Authors in the open room rank higher. */
function peopleTargets(people: readonly Person[]): Target[] {
    const me = client.state.me.get()?.id;
    const [, view, room = ""] = location.pathname.split("/");
    const authors = new Set(view === "rooms" ? client.timelines.get(room).messages.map(({ by }) => by) : []);
    return people
        .filter(({ id }) => id !== me)
        .map(({ id, name, display, nicknames, isImported }) => ({
            key: id,
            name: display,
            words: otherNames(name, nicknames),
            icon: <Avatar id={id} name={display} size={24} />,
            weight: authors.has(id) ? 10 : 3,
            // An imported author cannot answer, so there is no conversation to begin.
            ...(isImported
                ? { standing: "imported", note: text("switcher.imported"), run: () => openSearch(`from:${name}`) }
                : { note: `@${name}`, path: async () => routes.room(await client.openDirect([id])) }),
        }));
}

const communityTarget = ({ id, name }: Community, note: Key, weight: number): Target => ({
    key: id,
    name,
    icon: <Avatar id={id} name={name} size={24} />,
    note: text(note),
    weight,
    path: () => routes.community(id),
});

function useActions(): Target[] {
    const chosen = useChosen();
    const me = useMe();
    const may = usePermissions({ community: chosen });
    const isOperator = me !== null && "owner" in me && me.owner;
    const action = (key: Key, icon: ReactNode, run: () => unknown): Target => ({
        key,
        name: text(key),
        icon,
        note: text("switcher.action"),
        weight: 1,
        run,
    });
    const dialog = (open: OpenDialog) => () => openDialog(open);
    const all: (Target | false)[] = [
        action("inbox.title", <Inbox size={18} />, () => navigate(routes.inbox())),
        action("rooms.newDirect", <MessageCirclePlus size={18} />, dialog({ kind: "new-direct" })),
        may("invite") && action("rooms.invite", <UserPlus size={18} />, dialog({ kind: "invite", community: chosen })),
        may("manageRoom") &&
            action("rooms.newRoom", <Plus size={18} />, dialog({ kind: "new-room", community: chosen })),
        action("rooms.newCommunity", <Plus size={18} />, dialog({ kind: "new-community" })),
        action("rooms.browse", <Compass size={18} />, dialog({ kind: "directory" })),
        action("rooms.join", <Ticket size={18} />, dialog({ kind: "join" })),
        action("people.settings", <Settings size={18} />, () => navigate(routes.settings())),
        isOperator && action("rooms.operator", <Server size={18} />, () => navigate(routes.operator())),
        action("switcher.light", <Sun size={18} />, () => setPreferences({ theme: "light" })),
        action("switcher.dark", <Moon size={18} />, () => setPreferences({ theme: "dark" })),
        action("switcher.keys", <Keyboard size={18} />, dialog({ kind: "help" })),
        action("switcher.signOut", <LogOut size={18} />, signOut),
    ];
    return all.filter((one) => one !== false);
}
