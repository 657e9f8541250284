/** How long a community or a room keeps its messages. A new choice first shows what it would remove. */

import {
    type Community,
    previewCommunityRetention,
    previewRoomRetention,
    type RetentionPreview,
    type RoomId,
    type UpdateRoom,
    updateCommunity,
} from "@hubbub/sdk";
import { useState } from "react";
import { client, useCommunities } from "@/lib/client.ts";
import { DAY, durationOf } from "@/lib/duration.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { shortDateOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { useRoomDetails } from "@/parts/room/use-room-details.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Select } from "@/ui/field.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./community.module.css";

const DAYS = [1, 7, 30, 90, 180, 365, 730, 1_825];
/** The option for a room that inherits its community's retention. */
const INHERITED = "community";

const labelOf = (days: number) => (days ? durationOf(days * DAY) : text("retention.forever"));

function consequenceOf({ messages, files, before, complete }: RetentionPreview): string {
    if (!messages && complete) return text("retention.nothing");
    return text(complete ? "retention.removes" : "retention.removesMore", {
        messages,
        files,
        date: shortDateOf(before),
    });
}

interface FieldProps {
    current: number | undefined;
    /** For a room: the community's retention in days. */
    inherited?: number;
    preview: (days: number) => Promise<RetentionPreview>;
}

/** Its value is empty while it is unchanged. */
function RetentionField({ current, inherited, preview }: FieldProps) {
    const before = String(current ?? (inherited === undefined ? 0 : INHERITED));
    const [chosen, setChosen] = useState("");
    const days = (chosen === INHERITED ? inherited : Number(chosen)) ?? 0;
    const { value, refusal } = useLoaded(String(days), async () => (days ? preview(days) : null));
    const option = (choice: string, label: string) => (
        <option key={choice} value={choice === before ? "" : choice}>
            {label}
        </option>
    );
    const consequence = refusal ? errorMessage(refusal) : value ? consequenceOf(value) : text("retention.counting");
    return (
        <Select
            name="retention"
            label={text("retention.keep")}
            hint={
                <span role="status" className={value?.messages ? css.warning : undefined}>
                    {days ? consequence : text("retention.hint")}
                </span>
            }
            value={chosen}
            onChange={(event) => setChosen(event.currentTarget.value)}
        >
            {inherited !== undefined && option(INHERITED, text("retention.inherited", { time: labelOf(inherited) }))}
            {[...new Set([0, ...DAYS, current ?? 0])]
                .sort((one, other) => one - other)
                .map((days) => option(String(days), labelOf(days)))}
        </Select>
    );
}

/** A room's retention, as part of the room's form. */
export function RoomRetention({ room: id }: { room: RoomId }) {
    const room = useRoomDetails(id).value;
    const community = useCommunities().get(room?.community ?? "");
    if (!room || !community) return null;
    return (
        <RetentionField
            current={room.retention_days}
            inherited={community.retention_days ?? 0}
            preview={(days) => previewRoomRetention(client.api, id, days)}
        />
    );
}

/** The update for this field. */
export const retentionChanges = ({ retention }: Values): Pick<UpdateRoom, "retention_days"> =>
    retention ? { retention_days: retention === INHERITED ? null : Number(retention) } : {};

export function CommunityRetention({ community: { id, retention_days } }: { community: Community }) {
    const [isOpen, setOpen] = useState(false);
    const state = retention_days
        ? text("retention.limited", { time: labelOf(retention_days) })
        : text("retention.unlimited");
    return (
        <Panel>
            <Row title={text("retention.title")} hint={state}>
                <Button onClick={() => setOpen(true)}>{text("retention.change")}</Button>
            </Row>
            {isOpen && (
                <Confirm
                    title={text("retention.title")}
                    action={text("common.save")}
                    run={async (values) => {
                        await updateCommunity(client.api, id, retentionChanges(values));
                        await client.directory.read(id);
                        toast(text("forms.saved"));
                    }}
                    onClose={() => setOpen(false)}
                >
                    <RetentionField
                        current={retention_days}
                        preview={(days) => previewCommunityRetention(client.api, id, days)}
                    />
                </Confirm>
            )}
        </Panel>
    );
}
