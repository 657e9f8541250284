import type { CommunityId, Member } from "@hubbub/sdk";
import { Shield, X } from "lucide-react";
import { useState } from "react";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { SANCTION_ICONS } from "@/parts/moderation/sanctions.tsx";
import { attempt } from "@/ui/attempt.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { type BulkAction, BulkDialog } from "./bulk-dialog.tsx";
import css from "./members.module.css";
import type { Selection } from "./use-selection.ts";

interface BulkBarProps {
    community: CommunityId;
    selection: Selection;
    /** Selects the matches on the other pages too, if there are any. */
    onSelectAll: (() => Promise<void>) | null;
    onChanged: () => void;
}

/** The actions for the selected members. It precedes the table for the keyboard, and floats below it on screen. */
export function BulkBar({ community, selection, onSelectAll, onChanged }: BulkBarProps) {
    const may = usePermissions({ community });
    const [confirming, setConfirming] = useState<{ action: BulkAction; members: readonly Member[] } | null>(null);
    const [isBusy, setBusy] = useState(false);
    const { members } = selection;
    const selectAll = () => {
        if (!onSelectAll) return;
        setBusy(true);
        attempt(onSelectAll().finally(() => setBusy(false)));
    };
    return (
        <>
            {members.length > 0 && (
                <fieldset className={css.bulk} aria-label={text("bulk.title")} disabled={isBusy}>
                    <IconButton label={text("bulk.clear")} icon={<X size={18} />} onClick={selection.clear} />
                    <b role="status">{text("bulk.selected", { count: members.length })}</b>
                    {onSelectAll && (
                        <Button kind="quiet" onClick={selectAll}>
                            {text("bulk.all")}
                        </Button>
                    )}
                    <div>
                        {may("manageRoles") && (
                            <Button onClick={() => setConfirming({ action: "roles", members })}>
                                <Shield size={16} />
                                {text("roles.assign")}
                            </Button>
                        )}
                        {(["timeout", "kick", "ban"] as const).filter(may).map((action) => (
                            <Button
                                key={action}
                                kind={action === "ban" ? "danger" : "plain"}
                                onClick={() => setConfirming({ action, members })}
                            >
                                {SANCTION_ICONS[action]}
                                {text(`moderation.${action}`)}…
                            </Button>
                        ))}
                    </div>
                </fieldset>
            )}
            {confirming && (
                <BulkDialog
                    community={community}
                    {...confirming}
                    onDone={(users) => {
                        selection.remove(users);
                        onChanged();
                    }}
                    onClose={() => setConfirming(null)}
                />
            )}
        </>
    );
}
