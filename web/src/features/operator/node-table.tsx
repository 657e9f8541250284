import { type ClusterView, dismissNode, drainNode, type MemberView, removeNode, undrainNode } from "@hubbub/sdk";
import { Ellipsis } from "lucide-react";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { asSentence } from "@/lib/error-message.ts";
import { numberOf } from "@/lib/format.ts";
import { locale } from "@/lib/text/language.ts";
import { text } from "@/lib/text/text.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Menu } from "@/ui/menu.tsx";
import { Badge, Panel } from "@/ui/panel.tsx";
import { bytesOf, percentOf, spanOf } from "./metrics.ts";
import css from "./operator.module.css";
import type { NodesNow } from "./use-nodes.ts";

interface NodeTableProps {
    cluster: ClusterView;
    now: NodesNow;
    onChange: () => void;
}

interface NodeAction {
    what: "drain" | "undrain" | "remove";
    member: MemberView;
}

export function NodeTable({ cluster, now, onChange }: NodeTableProps) {
    const [confirming, requestAction] = useState<NodeAction | null>(null);
    return (
        <>
            {cluster.waits_for && (
                <p className={css.stale} role="alert">
                    {asSentence(cluster.waits_for)}
                </p>
            )}
            <Panel
                title={text("placement.hint", { shards: numberOf(cluster.shards), nodes: cluster.members.length })}
                action={cluster.moving > 0 && <Badge>{text("nodes.moving", { count: cluster.moving })}</Badge>}
            >
                {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable area must be reachable by keyboard */}
                <section className={css.scroll} tabIndex={0} aria-label={text("operator.nodes")}>
                    <table className={css.table}>
                        <thead>
                            <tr>
                                <th>{text("nodes.name")}</th>
                                <th>{text("nodes.state")}</th>
                                <th>{text("nodes.version")}</th>
                                <th>{text("nodes.runs")}</th>
                                <th data-number>{text("nodes.shards")}</th>
                                <th data-number>{text("nodes.connections")}</th>
                                <th data-number>{text("nodes.cpu")}</th>
                                <th data-number>{text("nodes.memory")}</th>
                                <td />
                            </tr>
                        </thead>
                        <tbody>
                            {cluster.members.map((member) => (
                                <NodeRow
                                    key={member.node}
                                    member={member}
                                    cluster={cluster}
                                    now={now}
                                    requestAction={(what) => requestAction({ what, member })}
                                />
                            ))}
                            {cluster.vanished?.map((gone) => (
                                <VanishedRow key={`${gone.node} ${gone.address}`} {...gone} onChange={onChange} />
                            ))}
                        </tbody>
                    </table>
                </section>
            </Panel>
            {confirming && (
                <ConfirmNodeAction
                    {...confirming}
                    cluster={cluster}
                    onChange={onChange}
                    onClose={() => requestAction(null)}
                />
            )}
        </>
    );
}

interface NodeRowProps {
    member: MemberView;
    cluster: ClusterView;
    now: NodesNow;
    requestAction: (what: NodeAction["what"]) => void;
}

function NodeRow({ member, cluster, now, requestAction }: NodeRowProps) {
    const standing = now.nodes?.items.find(({ node }) => node === member.node);
    const cores = now.cores(member.node);
    const isDraining = member.state === "draining";
    return (
        <tr>
            <th scope="row">
                {member.name} {member.node === cluster.node && <Badge kind="accent">{text("nodes.here")}</Badge>}
                <small>{[roleOf(member, cluster), member.zone, member.addresses[0]].filter(Boolean).join(" · ")}</small>
            </th>
            <td>
                <StateBadge member={member} />
            </td>
            <td>{standing?.version ?? "–"}</td>
            <td>{standing?.up_ms ? spanOf(standing.up_ms) : "–"}</td>
            <td data-number>{numberOf(member.shards)}</td>
            <td data-number>{standing ? numberOf(standing.connections) : "–"}</td>
            <td data-number>{cores === null ? "–" : percentOf(cores)}</td>
            <td data-number>{standing ? bytesOf(standing.memory_bytes) : "–"}</td>
            <td>
                <Menu
                    label={text("nodes.actions", { node: member.name })}
                    items={[
                        isDraining
                            ? { label: text("nodes.undrain"), run: () => requestAction("undrain") }
                            : { label: text("nodes.drain"), run: () => requestAction("drain") },
                        null,
                        { label: text("nodes.remove"), danger: true, run: () => requestAction("remove") },
                    ]}
                    trigger={(props) => (
                        <IconButton
                            label={text("nodes.actions", { node: member.name })}
                            icon={<Ellipsis size={18} />}
                            {...props}
                        />
                    )}
                />
            </td>
        </tr>
    );
}

type VanishedRowProps = NonNullable<ClusterView["vanished"]>[number] & { onChange: () => void };

function VanishedRow({ node, name, address, onChange }: VanishedRowProps) {
    const [isConfirming, setConfirming] = useState(false);
    const run = async () => {
        await dismissNode(client.api, node);
        onChange();
    };
    return (
        <tr>
            <th scope="row">
                {name} <small>{address}</small>
            </th>
            <td>
                <Badge kind="danger">{text("nodes.vanished")}</Badge>
            </td>
            <td colSpan={7}>
                <Button onClick={() => setConfirming(true)}>{text("nodes.dismiss")}</Button>
                {isConfirming && (
                    <Confirm
                        title={name}
                        action={text("nodes.dismissNow")}
                        run={run}
                        onClose={() => setConfirming(false)}
                    >
                        <p>{text("nodes.dismissAsk")}</p>
                    </Confirm>
                )}
            </td>
        </tr>
    );
}

function roleOf(member: MemberView, { leader }: ClusterView): string {
    if (member.node === leader) return text("nodes.leader");
    if (member.votes) return text("nodes.votes");
    return text(member.stands_by ? "nodes.standsBy" : "nodes.worker");
}

function StateBadge({ member: { state, shards, silence_ms, fault } }: { member: MemberView }) {
    if (state === "draining") {
        if (!shards) return <Badge>{text("nodes.drained")}</Badge>;
        return <Badge kind="warn">{text("nodes.draining", { count: shards })}</Badge>;
    }
    if (state === "joining") return <Badge kind="accent">{text("nodes.joining")}</Badge>;
    if (state === "up" && !fault) return <Badge kind="ok">{text("nodes.up")}</Badge>;
    const seconds = { style: "unit", unit: "second", maximumFractionDigits: 0 } as const;
    const silence = silence_ms && new Intl.NumberFormat(locale(), seconds).format(silence_ms / 1_000);
    return (
        <span title={fault ?? undefined}>
            <Badge kind="danger">
                {[text("nodes.down"), silence && text("nodes.silence", { time: silence })].filter(Boolean).join(", ")}
            </Badge>
        </span>
    );
}

interface AskNodeProps extends NodeAction {
    cluster: ClusterView;
    onChange: () => void;
    onClose: () => void;
}

/** Each operation continues in the background; the table shows its progress. */
function ConfirmNodeAction({ what, member, cluster, onChange, onClose }: AskNodeProps) {
    const { name: node, shards, votes } = member;
    const wish = { drain: drainNode, undrain: undrainNode, remove: removeNode }[what];
    const run = async () => {
        await wish(client.api, member.node);
        onChange();
    };
    if (what === "undrain") {
        return <Confirm title={node} action={text("nodes.undrain")} run={run} onClose={onClose} />;
    }
    if (what === "drain") {
        return (
            <Confirm title={text("nodes.drainOf", { node })} action={text("nodes.drain")} run={run} onClose={onClose}>
                <p>{text("nodes.drainAsk", { count: shards })}</p>
            </Confirm>
        );
    }
    return (
        <Confirm
            title={text("nodes.removeOf", { node })}
            action={text("nodes.remove")}
            isDanger
            typed={node}
            run={run}
            onClose={onClose}
        >
            <p>{text("nodes.removeAsk")}</p>
            {votes && <p>{text("nodes.removeVoter", { count: cluster.voters.length - 1 })}</p>}
        </Confirm>
    );
}
