import {
    type Category,
    type CommunityId,
    can,
    copyOverwrites,
    deleteCategory,
    listOverwrites,
    type RoomEntry,
} from "@hubbub/sdk";
import { useState } from "react";
import { client, useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { isSynced } from "@/parts/room/categories.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Select } from "@/ui/field.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "../community.module.css";
import type { SectionProps } from "../section-props.ts";
import { useCommunityRooms } from "../use-community-rooms.ts";
import { Overwrites } from "./overwrites.tsx";

export const hasEditablePermissions = (room: RoomEntry): boolean => can(BigInt(room.permissions ?? 0), "manageRoles");

/** Distinguishes categories from room ids among the choices. */
const keyOf = (category: string) => `/${category}`;

/** The overwrites of one room or category. */
export function Permissions({ id, permissions: { may } }: SectionProps) {
    const all = useCommunityRooms(id);
    const rooms = all.filter(hasEditablePermissions);
    const stored = useValue(client.state.lists).get(id)?.categories;
    const mayList = may("manageRoles");
    const categories = (mayList && stored) || [];
    /** Waits for the change, so that the form does not show the old state in between. */
    const reload = () => client.directory.read(id);
    const [chosen, choose] = useState("");
    const category = categories.find(({ name }) => keyOf(name) === chosen);
    const room = category ? undefined : (rooms.find((one) => one.id === chosen) ?? rooms[0]);
    return (
        <>
            <div className={css.bar}>
                <Select
                    label={text("permissions.place")}
                    className={css.grows ?? ""}
                    value={room?.id ?? chosen}
                    onChange={(event) => choose(event.currentTarget.value)}
                >
                    {rooms.map((one) => (
                        <option key={one.id} value={one.id}>
                            #{one.name}
                        </option>
                    ))}
                    {categories.map(({ name }) => (
                        <option key={name} value={keyOf(name)}>
                            {text("permissions.category", { name })}
                        </option>
                    ))}
                </Select>
            </div>
            {room && (
                <RoomPermissions
                    key={room.id}
                    community={id}
                    room={room}
                    category={categories.find(({ name }) => name === room.category)}
                />
            )}
            {category && (
                <>
                    <Overwrites
                        key={category.name}
                        community={id}
                        place={{ community: id, category: category.name }}
                        hint={text("permissions.categoryHint")}
                        overwrites={category.overwrites}
                        onChanged={reload}
                    />
                    {may("manageRoom") && !all.some((one) => one.category === category.name) && (
                        <div className={css.bar}>
                            <Button onClick={() => attempt(deleteCategory(client.api, id, category.name).then(reload))}>
                                {text("permissions.deleteCategory")}
                            </Button>
                        </div>
                    )}
                </>
            )}
        </>
    );
}

interface RoomPermissionsProps {
    community: CommunityId;
    room: RoomEntry;
    category: Category | undefined;
}

function RoomPermissions({ community, room, category }: RoomPermissionsProps) {
    const { value, refusal, reload } = useLoaded(room.id, () => listOverwrites(client.api, room.id));
    const [isAsking, ask] = useState(false);
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    const follows = category && isSynced(value, category.overwrites);
    return (
        <>
            {category && (
                <Panel>
                    <Row
                        title={text(follows ? "permissions.synced" : "permissions.differs", { name: category.name })}
                        hint={text(follows ? "permissions.syncedHint" : "permissions.differsHint")}
                    >
                        {!follows && <Button onClick={() => ask(true)}>{text("permissions.copy")}</Button>}
                    </Row>
                </Panel>
            )}
            <Overwrites
                community={community}
                place={{ room: room.id }}
                hint={text(room.private ? "permissions.privateHint" : "permissions.roomHint")}
                overwrites={value}
                onChanged={reload}
            />
            {isAsking && (
                <Confirm
                    title={text("permissions.copy")}
                    action={text("common.copy")}
                    run={() => copyOverwrites(client.api, room.id).then(reload)}
                    onClose={() => ask(false)}
                >
                    <p>{text("permissions.copyAsk", { room: room.name })}</p>
                </Confirm>
            )}
        </>
    );
}
