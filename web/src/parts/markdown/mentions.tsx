import { Link } from "wouter";
import { useMe, useUser } from "@/lib/client.ts";
import { useRoomFacts } from "@/lib/room-facts.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/core.ts";
import { showPerson } from "@/parts/person/show-person.ts";
import css from "./markdown.module.css";

/** A mentioned person; a click opens their card. */
export function PersonMention({ id, isQuiet }: { id: string; isQuiet: boolean }) {
    const name = `@${useUser(id)?.display ?? "…"}`;
    const className = useMe()?.id === id ? css.mine : css.mention;
    if (isQuiet) return <span className={className}>{name}</span>;
    return (
        <button type="button" className={className} onClick={(event) => showPerson(id, event.currentTarget)}>
            {name}
        </button>
    );
}

/** The server does not provide role names yet. */
export function RoleMention() {
    return <span className={css.mention}>{text("markdown.role")}</span>;
}

export function RoomMention({ id, isQuiet }: { id: string; isQuiet: boolean }) {
    const room = useRoomFacts(id);
    if (isQuiet || !room) return <span className={css.mention}>#{room?.name ?? text("markdown.unknownRoom")}</span>;
    return (
        <Link href={routes.room(id)} className={css.mention}>
            #{room.name}
        </Link>
    );
}
