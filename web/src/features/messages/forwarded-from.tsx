import type { Forwarded, Message } from "@hubbub/sdk";
import { Forward, MessagesSquare } from "lucide-react";
import { Link } from "wouter";
import { useUser } from "@/lib/client.ts";
import { shortDateOf } from "@/lib/format.ts";
import { useRoomMetadata } from "@/lib/room-metadata.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/core.ts";
import css from "./origin.module.css";

/** Where a copied message came from, with a link if the reader has that room. */
export function ForwardedFrom({ message, from }: { message: Message; from: Forwarded }) {
    const source = useRoomMetadata(from.room);
    const name = useUser(from.by)?.display ?? text("common.someone");
    const label = from.from_thread
        ? text("forward.fromThread")
        : text("forward.from", { name, date: shortDateOf(from.ts) });
    const href =
        from.from_thread && !message.moved
            ? routes.thread(message.room, from.room, from.seq)
            : (source || from.from_thread) && routes.message(from.room, from.seq);
    return (
        <p className={css.origin}>
            {from.from_thread ? (
                <MessagesSquare size={14} aria-hidden="true" />
            ) : (
                <Forward size={14} aria-hidden="true" />
            )}
            {href ? <Link href={href}>{label}</Link> : label}
        </p>
    );
}
