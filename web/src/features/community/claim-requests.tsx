import { assignClaim, type ClaimRequest, type CommunityId, deleteClaimRequest, type User } from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import type { Paged } from "@/lib/use-paged.ts";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { attempt } from "@/ui/attempt.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import css from "./community.module.css";
import { PagedRows } from "./paged-rows.tsx";

interface ClaimRequestsProps {
    id: CommunityId;
    isOwner: boolean;
    requests: Paged<ClaimRequest>;
    onChange: () => Promise<unknown>;
}

function Side({ title, user }: { title: string; user: User }) {
    return (
        <div>
            <small>{title}</small>
            <Avatar id={user.id} name={user.display} image={user.avatar} size={48} />
            <bdi>{user.display}</bdi>
            <small>@{user.name}</small>
        </div>
    );
}

/** Open requests for claims: all of them for the owner, their own for a member. */
export function ClaimRequests({ id, isOwner, requests, onChange }: ClaimRequestsProps) {
    const [confirming, setConfirming] = useState<ClaimRequest | null>(null);
    if (!requests.value?.items.length && !confirming) return null;
    const titleOf = ({ user, person }: ClaimRequest) =>
        text("claims.request", { user: `${user.display} (@${user.name})`, person: person.display });
    return (
        <Panel title={text("claims.requests")}>
            <PagedRows list={requests} none="">
                {(request) => (
                    <Row
                        key={request.id}
                        icon={<PersonAvatar id={request.user.id} />}
                        title={titleOf(request)}
                        hint={request.note}
                    >
                        {isOwner && <Button onClick={() => setConfirming(request)}>{text("claims.accept")}</Button>}
                        <Button
                            kind="quiet"
                            onClick={() => attempt(deleteClaimRequest(client.api, id, request.id).then(onChange))}
                        >
                            {text(isOwner ? "claims.decline" : "claims.withdraw")}
                        </Button>
                    </Row>
                )}
            </PagedRows>
            {confirming && (
                <Confirm
                    title={titleOf(confirming)}
                    action={text("claims.accept")}
                    size="medium"
                    run={() => assignClaim(client.api, id, confirming.person.id, confirming.user.id).then(onChange)}
                    onClose={() => setConfirming(null)}
                >
                    <div className={css.sideBySide}>
                        <Side title={text("claims.before")} user={confirming.person} />
                        <Side title={text("claims.now")} user={confirming.user} />
                    </div>
                    <p>{text("claims.acceptAsk")}</p>
                </Confirm>
            )}
        </Panel>
    );
}
