import { type CommunityId, liftSanction, listSanctions, type Sanction, type SanctionKind } from "@hubbub/sdk";
import { NotebookPen } from "lucide-react";
import { useState } from "react";
import { client, nameAt } from "@/lib/client.ts";
import { shortMomentOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { usePaged } from "@/lib/use-paged.ts";
import { Actor } from "@/parts/moderation/actor.tsx";
import { ReasonField } from "@/parts/moderation/fields.tsx";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { Button, IconButton } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import css from "../community.module.css";
import { PagedRows } from "../paged-rows.tsx";
import type { SectionProps } from "../section-props.ts";
import { useAfterDialog } from "../use-after-dialog.ts";

export function Sanctions({ id, permissions }: SectionProps) {
    return (
        <>
            {permissions.may("timeout") && <SanctionList community={id} kind="timeouts" />}
            {permissions.may("ban") && <SanctionList community={id} kind="bans" />}
        </>
    );
}

function SanctionList({ community, kind }: { community: CommunityId; kind: SanctionKind }) {
    const list = usePaged(kind, (cursor) => listSanctions(client.api, community, kind, cursor));
    useAfterDialog(list.reload);
    const [confirming, setConfirming] = useState<Sanction | null>(null);
    const liftLabel = ({ user }: Sanction) => text(`sanctions.${kind}Lift`, { name: nameAt(user, community) });
    const row = (sanction: Sanction) => {
        const { user, by, reason, until } = sanction;
        return (
            <Row
                key={user.id}
                icon={<Avatar id={user.id} image={user.avatar} name={nameAt(user, community)} size={36} />}
                title={<bdi>{nameAt(user, community)}</bdi>}
                hint={
                    <>
                        @{user.name} ·{" "}
                        {until
                            ? text("sanctions.until", { until: shortMomentOf(until) })
                            : text("moderation.permanent")}{" "}
                        · {text("sanctions.by")} <Actor id={by} />
                        {reason && <span className={css.line}>{text("moderation.because", { reason })}</span>}
                    </>
                }
            >
                <IconButton
                    label={text("records.of", { name: nameAt(user, community) })}
                    icon={<NotebookPen size={16} />}
                    onClick={() => openDialog({ kind: "member-history", community, user: user.id })}
                />
                <Button kind="quiet" aria-label={liftLabel(sanction)} onClick={() => setConfirming(sanction)}>
                    {text("sanctions.lift")}
                </Button>
            </Row>
        );
    };
    return (
        <>
            <Panel title={text(`sanctions.${kind}`)}>
                <PagedRows list={list} none={text(`sanctions.${kind}None`)}>
                    {row}
                </PagedRows>
            </Panel>
            {confirming && (
                <Confirm
                    title={liftLabel(confirming)}
                    action={text("sanctions.lift")}
                    run={async ({ reason = "" }) => {
                        await liftSanction(client.api, community, kind, confirming.user.id, reason.trim());
                        list.change((known) => ({ ...known, items: known.items.filter((one) => one !== confirming) }));
                    }}
                    onClose={() => setConfirming(null)}
                >
                    {(errors) => <ReasonField errors={errors} />}
                </Confirm>
            )}
        </>
    );
}
