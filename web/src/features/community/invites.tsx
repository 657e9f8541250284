import { type CommunityId, type Invite, listInvites, revokeInvite } from "@hubbub/sdk";
import { Copy, Plus } from "lucide-react";
import { useEffect, useState } from "react";
import { agoOf } from "@/lib/ago.ts";
import { client, useUser, useValue } from "@/lib/client.ts";
import { copy } from "@/lib/copy.ts";
import { LiveText } from "@/lib/live-text.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { RoleBadges } from "@/parts/roles/role-badges.tsx";
import { openDialog, openedDialog } from "@/parts/room/open-dialog.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./community.module.css";
import type { SectionProps } from "./section-props.ts";

export function Invites({ id }: SectionProps) {
    const { value, refusal, reload, change } = useLoaded(id, () => listInvites(client.api, id));
    const [confirming, setConfirming] = useState<Invite | null>(null);
    // Links are created in a dialog, so the list is reloaded when that closes.
    const isMaking = useValue(openedDialog) !== null;
    useEffect(() => {
        if (!isMaking) void reload();
    }, [isMaking, reload]);
    const invites = value?.toSorted((one, other) => (one.created_at < other.created_at ? 1 : -1));
    return (
        <>
            <Panel
                action={
                    <Button kind="primary" onClick={() => openDialog({ kind: "invite", community: id })}>
                        <Plus size={16} />
                        {text("invites.make")}
                    </Button>
                }
            >
                {invites?.map((invite) => (
                    <InviteRow
                        key={invite.code}
                        community={id}
                        invite={invite}
                        onRevoke={() => setConfirming(invite)}
                    />
                ))}
                {invites?.length === 0 && <Row title="" hint={text("invites.none")} />}
                {!invites && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
            </Panel>
            {confirming && (
                <Confirm
                    title={text("invites.revokeOf", { code: confirming.code })}
                    action={text("invites.revoke")}
                    isDanger
                    run={async () => {
                        await revokeInvite(client.api, id, confirming.code);
                        change((known) => known.filter(({ code }) => code !== confirming.code));
                    }}
                    onClose={() => setConfirming(null)}
                >
                    <p>{text("invites.revokeAsk")}</p>
                </Confirm>
            )}
        </>
    );
}

function InviteRow({ community, invite, onRevoke }: { community: CommunityId; invite: Invite; onRevoke: () => void }) {
    const by = useUser(invite.by)?.display ?? text("common.someone");
    const link = location.origin + routes.invite(invite.code);
    return (
        <Row
            title={
                <>
                    <span className={css.code}>{invite.code}</span>
                    <RoleBadges community={community} ids={invite.roles} />
                </>
            }
            hint={
                <LiveText words={() => [usesOf(invite), endOf(invite), text("invites.by", { name: by })].join(" · ")} />
            }
        >
            <IconButton
                label={text("invites.copy")}
                icon={<Copy size={16} />}
                onClick={() =>
                    void copy(link).then(
                        () => toast(text("common.copied")),
                        () => toast(link),
                    )
                }
            />
            <Button kind="quiet" aria-label={text("invites.revokeOf", { code: invite.code })} onClick={onRevoke}>
                {text("invites.revoke")}
            </Button>
        </Row>
    );
}

function usesOf({ uses, max_uses }: Invite): string {
    if (max_uses) return text("invites.usesOf", { count: uses, max: max_uses });
    return uses ? text("invites.uses", { count: uses }) : text("invites.unused");
}

function endOf({ expires_at }: Invite): string {
    if (!expires_at) return text("invites.never");
    return Date.parse(expires_at) < Date.now()
        ? text("invites.over")
        : text("invites.ends", { when: agoOf(expires_at) });
}
