import {
    type CommunityId,
    createWebhook,
    deleteWebhook,
    listWebhooks,
    type MadeWebhook,
    pauseWebhook,
    resendDelivery,
    type Webhook,
    webhookDeliveries,
} from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { client } from "@/lib/client.ts";
import { shortMomentOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { usePaged } from "@/lib/use-paged.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Field, Select } from "@/ui/field.tsx";
import { Badge, Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./community.module.css";
import { PagedRows } from "./paged-rows.tsx";
import type { SectionProps } from "./section-props.ts";
import type { Secrets } from "./shown-once.tsx";
import { ShownOnce } from "./shown-once.tsx";
import { useCommunityRooms } from "./use-community-rooms.ts";

const listOf = (typed: string) =>
    typed
        .split(",")
        .map((one) => one.trim())
        .filter(Boolean);

function secretsOf({ name, path, secret }: MadeWebhook): Secrets {
    return path
        ? {
              title: name,
              hint: text("webhooks.incomingUrlHint"),
              values: [[text("webhooks.incomingUrl"), location.origin + path]],
          }
        : { title: name, hint: text("webhooks.secretHint"), values: [[text("webhooks.secret"), secret]] };
}

function Deliveries({ id, webhook, onClose }: { id: CommunityId; webhook: Webhook; onClose: () => void }) {
    const list = usePaged(webhook.id, (cursor) => webhookDeliveries(client.api, id, webhook.id, cursor));
    const isWaiting = list.value?.items.some(({ state }) => state === "pending");
    useEffect(() => {
        const timer = isWaiting ? setInterval(list.reload, 2_000) : undefined;
        return () => clearInterval(timer);
    }, [isWaiting, list.reload]);
    return (
        <Dialog title={`${text("webhooks.deliveries")}: ${webhook.name}`} onClose={onClose}>
            <PagedRows list={list} none={text("webhooks.noDeliveries")}>
                {({ id: delivery, event, state, created_at, attempts, error }) => (
                    <Row
                        key={delivery}
                        title={
                            <>
                                {event}{" "}
                                <Badge kind={state === "delivered" ? "ok" : state === "failed" ? "danger" : "warn"}>
                                    {text(`webhooks.${state}`)}
                                </Badge>
                            </>
                        }
                        hint={[shortMomentOf(created_at), text("webhooks.attempts", { count: attempts }), error]
                            .filter(Boolean)
                            .join(" · ")}
                    >
                        <Button
                            kind="quiet"
                            onClick={() =>
                                attempt(resendDelivery(client.api, id, webhook.id, delivery).then(list.reload))
                            }
                        >
                            {text("webhooks.resend")}
                        </Button>
                    </Row>
                )}
            </PagedRows>
        </Dialog>
    );
}

export function Webhooks({ id }: SectionProps) {
    const { value, refusal, reload } = useLoaded(id, () => listWebhooks(client.api, id));
    const rooms = useCommunityRooms(id);
    const [making, make] = useState<"incoming" | "outgoing" | null>(null);
    const [made, showMade] = useState<Secrets | null>(null);
    const [logged, showLog] = useState<Webhook | null>(null);
    const [deleted, askDelete] = useState<Webhook | null>(null);
    const create = async ({ name = "", room = "", url = "", events = "", words = "" }) => {
        const filter = { events: listOf(events), rooms: listOf(room), words: listOf(words) };
        showMade(
            secretsOf(
                await createWebhook(
                    client.api,
                    id,
                    making === "incoming" ? { name, room } : { name, url: url.trim(), filter },
                ),
            ),
        );
        await reload();
    };
    const hintOf = ({ room, url, paused }: Webhook) =>
        paused
            ? text("webhooks.paused", { why: paused })
            : room
              ? text("webhooks.writesIn", { room: rooms.find((one) => one.id === room)?.name ?? "?" })
              : url;
    const toggle = async (webhook: Webhook) => {
        const { path, ...changed } = await pauseWebhook(client.api, id, webhook.id, !webhook.paused);
        if (path) showMade(secretsOf({ ...changed, path, secret: "" }));
        await reload();
    };
    return (
        <>
            <div className={css.buttons}>
                <Button kind="primary" onClick={() => make("incoming")}>
                    {text("webhooks.incoming")}
                </Button>
                <Button onClick={() => make("outgoing")}>{text("webhooks.outgoing")}</Button>
            </div>
            <Panel>
                {!value && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
                {value?.length === 0 && <Row title="" hint={text("webhooks.none")} />}
                {value?.map((webhook) => (
                    <Row key={webhook.id} title={webhook.name} hint={hintOf(webhook)}>
                        {webhook.url && (
                            <Button kind="quiet" onClick={() => showLog(webhook)}>
                                {text("webhooks.deliveries")}
                            </Button>
                        )}
                        {(webhook.url || webhook.paused) && (
                            <Button kind="quiet" onClick={() => attempt(toggle(webhook))}>
                                {text(webhook.paused ? "webhooks.resume" : "webhooks.pause")}
                            </Button>
                        )}
                        <Button
                            kind="quiet"
                            aria-label={text("webhooks.deleteOf", { name: webhook.name })}
                            onClick={() => askDelete(webhook)}
                        >
                            {text("webhooks.delete")}
                        </Button>
                    </Row>
                ))}
            </Panel>
            {making && (
                <Confirm
                    title={text(`webhooks.${making}`)}
                    action={text("webhooks.create")}
                    run={create}
                    onClose={() => make(null)}
                >
                    {(errors) => (
                        <>
                            <Field
                                name="name"
                                label={text("community.name")}
                                error={errors.name}
                                maxLength={100}
                                autoComplete="off"
                                required
                            />
                            {making === "outgoing" && (
                                <Field
                                    name="url"
                                    type="url"
                                    label={text("webhooks.url")}
                                    error={errors.url}
                                    placeholder="https://"
                                    required
                                />
                            )}
                            <Select name="room" label={text("webhooks.room")} error={errors.room}>
                                {making === "outgoing" && <option value="">{text("webhooks.allRooms")}</option>}
                                {rooms
                                    .filter(({ kind }) => making === "outgoing" || kind !== "forum")
                                    .map((room) => (
                                        <option key={room.id} value={room.id}>
                                            #{room.name}
                                        </option>
                                    ))}
                            </Select>
                            {making === "outgoing" && (
                                <>
                                    <Field
                                        name="events"
                                        label={text("webhooks.events")}
                                        hint={text("webhooks.eventsHint")}
                                        defaultValue="message.created"
                                    />
                                    <Field
                                        name="words"
                                        label={text("webhooks.words")}
                                        hint={text("webhooks.eventsHint")}
                                    />
                                </>
                            )}
                        </>
                    )}
                </Confirm>
            )}
            {made && !making && <ShownOnce {...made} onClose={() => showMade(null)} />}
            {logged && <Deliveries id={id} webhook={logged} onClose={() => showLog(null)} />}
            {deleted && (
                <Confirm
                    title={text("webhooks.deleteOf", { name: deleted.name })}
                    action={text("webhooks.delete")}
                    isDanger
                    run={() => deleteWebhook(client.api, id, deleted.id).then(reload)}
                    onClose={() => askDelete(null)}
                >
                    <p>{text("webhooks.deleteAsk")}</p>
                </Confirm>
            )}
        </>
    );
}
