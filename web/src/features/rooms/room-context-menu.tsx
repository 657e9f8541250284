/** The menu of a room in the list, opened by a right click, a long press or the menu key. */

import { isConversation, type RoomEntry, type RoomId } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { client } from "@/lib/client.ts";
import { levelItems } from "@/parts/room/level-items.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { Menu } from "@/ui/menu.tsx";
import { useRoomItems } from "./room-menu.tsx";

interface Opened {
    room: RoomId;
    link: HTMLElement;
}

export function RoomContextMenu() {
    const [opened, setOpened] = useState<Opened | null>(null);
    useEffect(() => {
        const open = (event: MouseEvent) => {
            const link = (event.target as Element).closest<HTMLAnchorElement>("[data-region=rooms] a[href^='/rooms/']");
            if (!link || (event.shiftKey && event.button === 2)) return;
            event.preventDefault();
            const show = () => setOpened({ room: link.pathname.split("/").at(-1) ?? "", link });
            // Some systems send this while the button is still down, and its release would close the menu again.
            if (event.buttons) addEventListener("pointerup", () => setTimeout(show), { once: true });
            else show();
        };
        addEventListener("contextmenu", open);
        return () => removeEventListener("contextmenu", open);
    }, []);
    const room = opened && client.state.rooms.get().get(opened.room);
    return room && <Items key={room.id} room={room} link={opened.link} onClose={() => setOpened(null)} />;
}

function Items({ room, link, onClose }: { room: RoomEntry; link: HTMLElement; onClose: () => void }) {
    const items = [...useRoomItems(room), null, ...levelItems(room.id, isConversation(room))];
    return (
        <Menu
            label={nameOfRoom(room)}
            items={items}
            align="start"
            openedBy={link}
            onClose={onClose}
            trigger={() => null}
        />
    );
}
