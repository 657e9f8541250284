import { asRefusal, type CommunityId, leaveCommunity, type Refusal, type User } from "@hubbub/sdk";
import { useState } from "react";
import { useLocation } from "wouter";
import { client, useCommunities, useMe } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { PeoplePicker } from "@/parts/person/people-picker.tsx";
import { Button } from "@/ui/button.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import css from "./dialogs.module.css";

export default function LeaveDialog({ community: id, onClose }: { community: CommunityId; onClose: () => void }) {
    const [, navigate] = useLocation();
    const me = useMe()?.id;
    const community = useCommunities().get(id);
    const [successors, choose] = useState<readonly User[]>([]);
    const [busy, setBusy] = useState(false);
    const [refusal, setRefusal] = useState<Refusal | null>(null);
    if (!community) return null;
    const { name } = community;
    const isOwner = community.owner === me;
    const isAlone = community.member_count <= 1;
    const leave = async () => {
        setBusy(true);
        try {
            await leaveCommunity(client.api, id, successors[0]?.id);
            onClose();
            navigate(routes.home, { replace: true });
            client.directory.forget(id);
        } catch (error) {
            setRefusal(asRefusal(error));
            setBusy(false);
        }
    };
    return (
        <Dialog title={text("dialogs.leave", { name })} onClose={onClose}>
            <p className={css.note}>{text(isOwner && isAlone ? "dialogs.leaveAlone" : "dialogs.leaveNote")}</p>
            {isOwner && !isAlone && (
                <PeoplePicker
                    label={text("dialogs.leaveOwner", { name })}
                    communities={[id]}
                    chosen={successors}
                    onChange={choose}
                    max={1}
                />
            )}
            <div role="alert">{refusal && <p className={css.errorText}>{errorMessage(refusal)}</p>}</div>
            <div className={css.actions}>
                <Button onClick={onClose}>{text("common.cancel")}</Button>
                {isOwner && isAlone ? (
                    <Button
                        kind="primary"
                        onClick={() => {
                            onClose();
                            navigate(routes.communitySettings(id, "ownership"));
                        }}
                    >
                        {text("dialogs.leaveToSettings")}
                    </Button>
                ) : (
                    <Button
                        kind="danger"
                        busy={busy}
                        disabled={isOwner && !successors.length}
                        onClick={() => void leave()}
                    >
                        {text("dialogs.leaveYes")}
                    </Button>
                )}
            </div>
        </Dialog>
    );
}
