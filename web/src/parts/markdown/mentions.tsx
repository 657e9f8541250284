import { Link } from "wouter";
import { useMe, useUser } from "@/lib/client.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { routes } from "@/lib/routes.ts";
import { soon } from "@/lib/soon.ts";
import { text } from "@/lib/text/core.ts";
import { showPerson } from "@/parts/person/show-person.ts";
import { Boundary } from "@/ui/boundary.tsx";
import css from "./markdown.module.css";

const RoleName = soon(() => import("@/parts/roles/role-name.tsx"));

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

export function RoleMention({ id }: { id: string }) {
    return (
        <span className={css.mention}>
            <Boundary instead={text("markdown.role")}>
                <RoleName id={id} />
            </Boundary>
        </span>
    );
}

export function RoomMention({ id, isQuiet }: { id: string; isQuiet: boolean }) {
    const room = useRoomMetadata(id);
    if (isQuiet || !room) return <span className={css.mention}>#{room?.name ?? text("markdown.unknownRoom")}</span>;
    return (
        <Link href={routes.room(id)} className={css.mention}>
            #{room.name}
        </Link>
    );
}
