/** A community's categories, which are known by their names. */

import { type CommunityId, can, listOverwrites, type Overwrite, type RoomId } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { openDialog, openedDialog } from "./open-dialog.ts";

const stored = (community: CommunityId) => client.state.lists.get().get(community)?.categories ?? [];

/** Includes the categories that have no rooms yet. */
export function categoriesOf(community: CommunityId): string[] {
    const rooms = [...client.state.rooms.get().values()].filter((room) => room.community === community);
    return [
        ...new Set([...stored(community).map(({ name }) => name), ...rooms.flatMap((room) => room.category || [])]),
    ];
}

export const overwritesOf = (community: CommunityId, category: string): readonly Overwrite[] =>
    stored(community).find(({ name }) => name === category)?.overwrites ?? [];

/** Ignores case, spacing and invisible characters, as the server does when it compares names. */
const folded = (name: string): string =>
    name
        .normalize("NFKC")
        .replace(/\p{Default_Ignorable_Code_Point}/gu, "")
        .toUpperCase()
        .toLowerCase()
        .replace(/\s+/g, " ")
        .trim();

/** The category among `known` that a typed name means, or else that name for a new one. */
export function matchCategory(known: readonly string[], typed: string): string {
    const name = typed.trim();
    return known.includes(name) ? name : (known.find((one) => folded(one) === folded(name)) ?? name);
}

const summaryOf = (overwrites: readonly Overwrite[]): string =>
    overwrites
        .map(({ id, allow, deny }) => `${id} ${allow} ${deny}`)
        .sort()
        .join();

export const isSynced = (room: readonly Overwrite[], category: readonly Overwrite[]): boolean =>
    summaryOf(room) === summaryOf(category);

export const mayChangeOverwrites = (room: RoomId): boolean =>
    can(BigInt(client.state.rooms.get().get(room)?.permissions ?? 0), "manageRoles");

/** A moved room keeps its overwrites, so every move ends here: it asks whether to use the category's, if they differ. */
export async function offerCategoryPermissions(
    community: CommunityId,
    category: string,
    moved: readonly RoomId[],
): Promise<void> {
    if (!category) return;
    const expected = overwritesOf(community, category);
    const rooms: RoomId[] = [];
    for (const room of moved) {
        // Overwrites that cannot be read count as none, so a move into a restricted category always warns.
        const own = mayChangeOverwrites(room) ? await listOverwrites(client.api, room).catch(() => []) : [];
        if (!isSynced(own, expected)) rooms.push(room);
    }
    if (!rooms.length) return;
    const prompt = () => {
        // Waits for an open dialog, which may be the question about another move.
        if (openedDialog.get()) return;
        stop();
        openDialog({ kind: "category-permissions", community, category, rooms });
    };
    const stop = openedDialog.subscribe(prompt);
    prompt();
}
