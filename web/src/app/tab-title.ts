import { useEffect } from "react";
import { newsOf } from "@/features/rooms/news.ts";
import { useValue } from "@/lib/client.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { useLevels } from "@/lib/notification-levels.ts";
import { pageTitle } from "@/lib/page-title.ts";

/** Shows the mention count and the open page in the tab's title: "(3) general · Rivermouth". */
export function useTabTitle(): void {
    const title = useValue(pageTitle);
    const rooms = useListedRooms();
    const levels = useLevels();
    const waiting = [...newsOf(rooms.values(), levels).values()].reduce((sum, { mentions }) => sum + mentions, 0);
    useEffect(() => {
        const name = title || "Hubbub";
        document.title = waiting ? `(${waiting > 99 ? "99+" : waiting}) ${name}` : name;
    }, [title, waiting]);
}
