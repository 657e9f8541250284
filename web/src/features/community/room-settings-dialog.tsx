import { deleteRoom, type RoomEntry, type RoomId, updateRoom } from "@hubbub/sdk";
import { useId, useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { client, useCommunities, useMe, useRoom } from "@/lib/client.ts";
import { durationOf } from "@/lib/duration.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { categoriesOf, matchCategory, offerCategoryPermissions } from "@/parts/room/categories.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Field, Select } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Switch } from "@/ui/switch.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./community.module.css";
import { PreviewField, previewChanges } from "./preview-field.tsx";
import { RoomRetention, retentionChanges } from "./retention.tsx";
import { ThreadFields, threadChanges } from "./thread-fields.tsx";

/** The choices for slow mode, in seconds between a member's messages. */
const SLOW = [0, 5, 15, 30, 60, 300, 900, 3_600, 21_600];

/** One room's settings, opened from its menu or from the list in its community's settings. */
export default function RoomSettingsDialog({ room: id, onClose }: { room: RoomId; onClose: () => void }) {
    const room = useRoom(id);
    const [isDeleting, setDeleting] = useState(false);
    if (!room) return null;
    if (!isDeleting) return <RoomForm room={room} onDelete={() => setDeleting(true)} onClose={onClose} />;
    return (
        <Confirm
            title={text("room.delete")}
            action={text("ownership.deleteAction")}
            isDanger
            typed={room.name}
            run={async () => {
                await deleteRoom(client.api, id);
                if (location.pathname.startsWith(routes.room(id))) {
                    navigate(room.community ? routes.community(room.community) : routes.home, { replace: true });
                }
            }}
            onClose={onClose}
        >
            <p>{text("room.deleteAsk", { room: room.name })}</p>
        </Confirm>
    );
}

function RoomForm({ room, onDelete, onClose }: { room: RoomEntry; onDelete: () => void; onClose: () => void }) {
    const [id, list] = [useId(), useId()];
    const community = useCommunities().get(room.community ?? "");
    const isOwner = community !== undefined && community.owner === useMe()?.id;
    const categories = categoriesOf(room.community ?? "");
    const form = useForm({
        run: async ({ name = "", topic = "", category: typed = "", slow = "0", ...rest }) => {
            const category = matchCategory(categories, typed);
            const isMoved = category !== (room.category ?? "");
            await updateRoom(client.api, room.id, {
                name: name.trim(),
                topic: topic.trim(),
                category,
                slow_mode_s: Number(slow),
                ...threadChanges(rest),
                ...previewChanges(rest),
                ...retentionChanges(rest),
                private: rest.private === "on",
                archived: rest.archived === "on",
                ...(isOwner ? { published: rest.published === "on" && rest.private !== "on" } : {}),
            });
            toast(text("forms.saved"));
            onClose();
            if (isMoved && community) await offerCategoryPermissions(community.id, category, [room.id]);
        },
        explain: ({ code }) => (code === "conflict" ? { name: text("room.taken") } : undefined),
    });
    return (
        <Dialog
            title={text("room.settings", { room: room.name })}
            onClose={onClose}
            actions={
                <>
                    <Button kind="quiet" onClick={onDelete} className={css.delete ?? ""}>
                        {text("room.delete")}
                    </Button>
                    <Button onClick={onClose}>{text("common.cancel")}</Button>
                    <Button kind="primary" type="submit" form={id} busy={form.isBusy}>
                        {text("common.save")}
                    </Button>
                </>
            }
        >
            <form {...form.props} id={id} className={css.dialog}>
                <Field
                    name="name"
                    label={text("room.name")}
                    error={form.errors.name}
                    defaultValue={room.name}
                    autoComplete="off"
                    maxLength={100}
                    required
                />
                <Field
                    name="topic"
                    label={text("room.topic")}
                    hint={text("room.topicHint")}
                    error={form.errors.topic}
                    defaultValue={room.topic}
                    autoComplete="off"
                    maxLength={1_024}
                />
                <Field
                    name="category"
                    label={text("room.category")}
                    hint={text("room.categoryHint")}
                    error={form.errors.category}
                    defaultValue={room.category ?? ""}
                    autoComplete="off"
                    maxLength={100}
                    list={list}
                />
                <datalist id={list}>
                    {categories.map((category) => (
                        <option key={category} value={category} />
                    ))}
                </datalist>
                <Select
                    name="slow"
                    label={text("room.slowMode")}
                    hint={text("room.slowModeHint")}
                    error={form.errors.slow_mode_s}
                    defaultValue={String(room.slowModeS)}
                >
                    {[...new Set([...SLOW, room.slowModeS])]
                        .sort((one, other) => one - other)
                        .map((seconds) => (
                            <option key={seconds} value={seconds}>
                                {seconds ? durationOf(seconds) : text("room.off")}
                            </option>
                        ))}
                </Select>
                <ThreadFields room={room.id} errors={form.errors} />
                <RoomRetention room={room.id} />
                <PreviewField room={room.id} />
                <Switch
                    name="private"
                    label={text("room.private")}
                    hint={text("room.privateHint")}
                    defaultChecked={room.private}
                />
                <Switch
                    name="archived"
                    label={text("room.archived")}
                    hint={text("room.archivedHint")}
                    defaultChecked={room.archived}
                />
                {isOwner && (
                    <Switch
                        name="published"
                        label={text("room.published")}
                        hint={text(community.public ? "room.publishedHint" : "room.publishedClosed")}
                        defaultChecked={room.published}
                        disabled={!community.public}
                    />
                )}
                <FormNote form={form} />
            </form>
        </Dialog>
    );
}
