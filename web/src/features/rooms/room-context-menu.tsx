/** The menu of a room or a category in the list, opened by a right click, a long press or the menu key. */

import { isConversation, type RoomEntry } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { client } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { levelItems } from "@/parts/room/level-items.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { Menu } from "@/ui/menu.tsx";
import { categoryItems } from "./category-items.tsx";
import { useChosen } from "./chosen-community.ts";
import { useRoomItems } from "./room-menu.tsx";

const OPENERS = "[data-region=rooms] :is(a[href^='/rooms/'], [data-category])";

interface Opened {
    openedBy: HTMLElement;
    onClose: () => void;
}

export function RoomContextMenu() {
    const [openedBy, setOpenedBy] = useState<HTMLElement | null>(null);
    useEffect(() => {
        const open = (event: MouseEvent) => {
            const opener = (event.target as Element).closest<HTMLElement>(OPENERS);
            if (!opener || (event.shiftKey && event.button === 2)) return;
            event.preventDefault();
            const show = () => setOpenedBy(opener);
            // Some systems send this while the button is still down, and its release would close the menu again.
            if (event.buttons) addEventListener("pointerup", () => setTimeout(show), { once: true });
            else show();
        };
        addEventListener("contextmenu", open);
        return () => removeEventListener("contextmenu", open);
    }, []);
    if (!openedBy) return null;
    const opened = { openedBy, onClose: () => setOpenedBy(null) };
    const { category } = openedBy.dataset;
    if (category) return <OfCategory key={category} category={category} {...opened} />;
    const room = client.state.rooms.get().get(openedBy.getAttribute("href")?.split("/").at(-1) ?? "");
    return room && <OfRoom key={room.id} room={room} {...opened} />;
}

function OfRoom({ room, ...opened }: Opened & { room: RoomEntry }) {
    const levels = levelItems(room.id, isConversation(room), text("rooms.notifications"));
    const items = [...useRoomItems(room), null, ...levels];
    return <Menu label={nameOfRoom(room)} items={items} align="start" trigger={() => null} {...opened} />;
}

function OfCategory({ category, ...opened }: Opened & { category: string }) {
    const community = useChosen();
    const items = categoryItems(community, usePermissions({ community }), category);
    return <Menu label={category} items={items} align="start" trigger={() => null} {...opened} />;
}
