import type { RoomEntry } from "@hubbub/sdk";
import { Globe } from "lucide-react";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import css from "./published-mark.module.css";

/** Marks a room as published on the web, and links to its public page. */
export function PublishedMark({ room }: { room: RoomEntry }) {
    if (!room.published || room.archived || !room.community) return null;
    return (
        <a
            className={css.mark}
            href={routes.published(room.community, room.id)}
            target="_blank"
            rel="noopener"
            data-tip={text("rooms.publishedTip")}
        >
            <Globe size={15} aria-hidden="true" />
            <span>{text("rooms.published")}</span>
        </a>
    );
}
