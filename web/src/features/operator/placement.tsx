import { type ClusterView, findRooms, listShards, readPlace } from "@hubbub/sdk";
import { useDeferredValue, useState } from "react";
import { client } from "@/lib/client.ts";
import { numberOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Field } from "@/ui/field.tsx";
import { Badge, Panel, Row } from "@/ui/panel.tsx";
import { Loading } from "@/ui/states.tsx";
import css from "./rooms.module.css";

const POLL_INTERVAL_MS = 4_000;
const [COLOURS, PATTERNS] = [3, 5];

/** Shard placement: one cell per shard, in its owner's colour and pattern. */
export function Placement({ cluster }: { cluster: ClusterView }) {
    const { value: shards } = useLoaded("shards", () => listShards(client.api), POLL_INTERVAL_MS);
    const { members, moving } = cluster;
    const nameOf = (node: number) => members.find((member) => member.node === node)?.name ?? String(node);
    const markOf = (node: number) => {
        const at = Math.max(
            0,
            members.findIndex((member) => member.node === node),
        );
        return `${css[`owner${at % COLOURS}`]} ${css[`pattern${at % PATTERNS}`] ?? ""}`;
    };
    return (
        <>
            <Panel
                title={text("placement.title")}
                hint={text("placement.hint", { shards: numberOf(cluster.shards), nodes: members.length })}
                action={moving > 0 && <Badge>{text("nodes.moving", { count: moving })}</Badge>}
            >
                {shards ? (
                    <div>
                        <ol className={css.cells}>
                            {shards.map(({ shard, owner }) => (
                                <li
                                    key={shard}
                                    className={markOf(owner)}
                                    title={text("placement.shard", { shard, node: nameOf(owner) })}
                                >
                                    {shard}
                                </li>
                            ))}
                        </ol>
                        <ul className={css.legend}>
                            {members.map(({ node, name }) => (
                                <li key={node}>
                                    <i className={markOf(node)} />
                                    {name} · {numberOf(shards.filter(({ owner }) => owner === node).length)}
                                </li>
                            ))}
                        </ul>
                    </div>
                ) : (
                    <Loading />
                )}
            </Panel>
            <FindRoom nameOf={nameOf} />
        </>
    );
}

function FindRoom({ nameOf }: { nameOf: (node: number) => string }) {
    const [typed, setTyped] = useState("");
    const name = useDeferredValue(typed.trim().replace(/^#/, ""));
    const { value: found } = useLoaded(name, async () => {
        if (!name) return [];
        const rooms = await findRooms(client.api, name);
        return Promise.all(rooms.map(async (room) => ({ ...room, ...(await readPlace(client.api, room.room)) })));
    });
    return (
        <Panel>
            <Field
                type="search"
                className={css.find ?? ""}
                label={text("placement.find")}
                hint={text("placement.findHint")}
                value={typed}
                onChange={(event) => setTyped(event.currentTarget.value)}
                autoComplete="off"
            />
            {name && found?.length === 0 && <Row title="" hint={text("placement.none")} />}
            {found?.map((room) => (
                <Row
                    key={room.room}
                    title={room.name}
                    hint={text("placement.where", {
                        community: room.community_name,
                        shard: room.shard,
                        node: nameOf(room.owner),
                    })}
                />
            ))}
        </Panel>
    );
}
