import { asRefusal, type RoomEntry, updateRoom } from "@hubbub/sdk";
import { FolderPlus, Plus } from "lucide-react";
import { client, useRooms } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { RoomIcon } from "@/parts/room/room-icon.tsx";
import { Button } from "@/ui/button.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./community.module.css";
import { RoomOrder } from "./room-order-list.tsx";
import type { SectionProps } from "./section-props.ts";

export function Rooms({ id }: SectionProps) {
    const all = [...useRooms().values()].filter((room) => room.community === id && room.kind !== "thread");
    const rooms = all.filter((room) => !room.archived);
    const archived = all.filter((room) => room.archived);
    const rename = (category: string) => openDialog({ kind: "rename-category", community: id, category });
    const bringBack = async (room: RoomEntry) => {
        try {
            await updateRoom(client.api, room.id, { archived: false });
        } catch (error) {
            toast(errorMessage(asRefusal(error)));
        }
    };
    return (
        <>
            <Panel
                action={
                    <div className={css.bar}>
                        <Button onClick={() => openDialog({ kind: "new-category", community: id })}>
                            <FolderPlus size={16} />
                            {text("categories.new")}
                        </Button>
                        <Button kind="primary" onClick={() => openDialog({ kind: "new-room", community: id })}>
                            <Plus size={16} />
                            {text("community.newRoom")}
                        </Button>
                    </div>
                }
            >
                {rooms.length ? (
                    <RoomOrder community={id} rooms={rooms} onRename={rename} />
                ) : (
                    <Row title="" hint={text("community.noRooms")} />
                )}
            </Panel>
            {archived.length > 0 && (
                <Panel title={text("community.archived")} hint={text("community.archivedHint")}>
                    {archived.map((room) => (
                        <Row key={room.id} icon={<RoomIcon room={room} />} title={room.name} hint={room.topic}>
                            <Button kind="quiet" onClick={() => void bringBack(room)}>
                                {text("community.bringBack")}
                            </Button>
                        </Row>
                    ))}
                </Panel>
            )}
        </>
    );
}
