import { asRefusal, type CommunityId, type RoomEntry, type RoomId, updateRoom } from "@hubbub/sdk";
import { useRef, useState } from "react";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { offerCategoryPermissions } from "@/parts/room/categories.ts";
import { toast } from "@/ui/toasts.tsx";
import { arranged, isSameOrder, type Placed, positioned } from "./room-order.ts";

/** Debounces saving, since a move by keyboard takes many key presses. */
const SAVE_DELAY_MS = 600;

const placed = (room: RoomEntry): Placed => ({
    id: room.id,
    category: room.category ?? "",
    position: room.position,
});

/** The order of a community's rooms, including unsaved local changes. */
export function useRoomOrder(community: CommunityId, rooms: readonly RoomEntry[]) {
    const saved = arranged(rooms.map(placed));
    const [pending, setPending] = useState<readonly Placed[] | null>(null);
    const timer = useRef<ReturnType<typeof setTimeout>>(undefined);

    const save = async (order: readonly Placed[], moved: RoomId) => {
        const changed = positioned(order, moved).filter((room) => {
            const before = saved.find(({ id }) => id === room.id);
            return before && (before.position !== room.position || before.category !== room.category);
        });
        try {
            await Promise.all(
                changed.map(({ id, category, position }) => updateRoom(client.api, id, { category, position })),
            );
            // Several rooms change their category if they were moved in quick succession.
            const entered = changed.filter(({ id, category }) =>
                saved.some((room) => room.id === id && room.category !== category),
            );
            for (const category of new Set(entered.map((room) => room.category))) {
                const ids = entered.filter((room) => room.category === category).map(({ id }) => id);
                await offerCategoryPermissions(community, category, ids);
            }
        } catch (error) {
            toast(errorMessage(asRefusal(error)));
        }
        await client.directory.read(community);
        // Keep the local order if it has changed again meanwhile.
        setPending((now) => (now === order ? null : now));
    };

    return {
        order: pending ?? saved,
        /** Shows a new order at once, and saves it after a pause. */
        arrange(order: readonly Placed[], moved: RoomId, isSaved = true): void {
            setPending(order);
            clearTimeout(timer.current);
            if (isSaved && isSameOrder(order, saved)) setPending(null);
            else if (isSaved) timer.current = setTimeout(() => void save(order, moved), SAVE_DELAY_MS);
        },
        cancel: () => setPending(null),
    };
}
