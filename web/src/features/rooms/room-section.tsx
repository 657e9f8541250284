import type { RoomEntry, RoomId } from "@hubbub/sdk";
import { ChevronDown, Plus } from "lucide-react";
import { useId, useState } from "react";
import { type Level, levelOf } from "@/lib/notification-levels.ts";
import type { RoomMarks } from "@/lib/room-marks.ts";
import { load, save } from "@/lib/storage.ts";
import { IconButton } from "@/ui/button.tsx";
import { RoomLink } from "./room-link.tsx";
import css from "./room-section.module.css";

/** What all sections of one list share. */
export interface ListContext {
    community: string;
    open: RoomId;
    levels: Readonly<Record<RoomId, Level>>;
    marks: RoomMarks;
}

interface RoomSectionProps extends ListContext {
    /** Without a name it has no heading and does not fold. */
    name?: string;
    rooms: readonly RoomEntry[];
    /** Its heading has a context menu. */
    isCategory?: boolean;
    isFoldedFirst?: boolean;
    onAdd?: (() => void) | undefined;
    addLabel?: string;
}

/** A category. When collapsed, it shows only open and unread rooms. */
export function RoomSection(props: RoomSectionProps) {
    const { community, name = "", rooms, open, levels, marks, isFoldedFirst = false, onAdd, addLabel = "" } = props;
    const key = `${community} ${name}`;
    const [isFolded, fold] = useState(() => load<Record<string, boolean>>("folded", {})[key] ?? isFoldedFirst);
    const id = useId();
    const toggle = () => {
        fold(!isFolded);
        save("folded", { ...load("folded", {}), [key]: !isFolded });
    };
    const isShown = (room: RoomEntry) =>
        !isFolded ||
        room.id === open ||
        marks[room.id]?.unread_from ||
        (room.head > room.read && levelOf(room.id, levels) !== "none");
    const names = new Set<string>();
    const shared = new Set(rooms.map((room) => room.name).filter((one) => names.has(one) || !names.add(one)));
    return (
        <section className={css.section}>
            {name && (
                <header className={css.header}>
                    <h3>
                        <button
                            type="button"
                            aria-expanded={!isFolded}
                            aria-controls={id}
                            data-category={props.isCategory ? name : undefined}
                            onClick={toggle}
                        >
                            <span>{name}</span>
                            <ChevronDown size={14} />
                        </button>
                    </h3>
                    {onAdd && <IconButton label={addLabel} icon={<Plus size={16} />} onClick={onAdd} />}
                </header>
            )}
            <ul id={id} aria-label={name || undefined}>
                {rooms.filter(isShown).map((room) => (
                    <RoomLink
                        key={room.id}
                        room={room}
                        isOpen={room.id === open}
                        isMarked={!!marks[room.id]?.unread_from}
                        level={levelOf(room.id, levels)}
                        hasNamesake={room.kind === "dm" && shared.has(room.name)}
                    />
                ))}
            </ul>
        </section>
    );
}
