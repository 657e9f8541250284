import { asRefusal, type RoomEntry, updateRoom } from "@hubbub/sdk";
import { Plus } from "lucide-react";
import { useState } from "react";
import { client, useRooms } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { RoomIcon } from "@/parts/room/room-icon.tsx";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { toast } from "@/ui/toasts.tsx";
import { renameCategory } from "./rename-category.ts";
import { RoomOrder } from "./room-order-list.tsx";
import type { SectionProps } from "./section-props.ts";

export function Rooms({ id }: SectionProps) {
    const all = [...useRooms().values()].filter((room) => room.community === id && room.kind !== "thread");
    const rooms = all.filter((room) => !room.archived);
    const archived = all.filter((room) => room.archived);
    const [renamed, rename] = useState<string | null>(null);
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
                    <Button kind="primary" onClick={() => openDialog({ kind: "new-room", community: id })}>
                        <Plus size={16} />
                        {text("community.newRoom")}
                    </Button>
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
            {renamed !== null && (
                <Confirm
                    title={text("community.renameCategory", { category: renamed })}
                    action={text("community.rename")}
                    run={({ category = "" }) => renameCategory(id, renamed, category.trim())}
                    onClose={() => rename(null)}
                >
                    <Field
                        name="category"
                        label={text("community.categoryName")}
                        defaultValue={renamed}
                        maxLength={100}
                        autoComplete="off"
                        required
                    />
                </Confirm>
            )}
        </>
    );
}
