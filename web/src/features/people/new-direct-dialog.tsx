import { asRefusal, type Refusal, type User } from "@hubbub/sdk";
import { useState } from "react";
import { useLocation } from "wouter";
import { client, useCommunities } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { PeoplePicker } from "@/parts/person/people-picker.tsx";
import { Button } from "@/ui/button.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import css from "./dialog-actions.module.css";

/** A group has at most ten people, including the reader. */
const OTHERS_MAX = 9;

export default function NewDirectDialog({ onClose }: { onClose: () => void }) {
    const [, navigate] = useLocation();
    const communities = useCommunities();
    const [chosen, choose] = useState<readonly User[]>([]);
    const [isPending, setPending] = useState(false);
    const [busy, setBusy] = useState(false);
    const [refusal, setRefusal] = useState<Refusal | null>(null);
    const begin = async () => {
        setBusy(true);
        try {
            const room = await client.openDirect(chosen.map(({ id }) => id));
            onClose();
            navigate(routes.room(room));
        } catch (error) {
            setRefusal(asRefusal(error));
            setBusy(false);
        }
    };
    return (
        <Dialog title={text("dialogs.newDirect")} onClose={onClose}>
            <PeoplePicker
                label={text("dialogs.newDirectNote")}
                communities={[...communities.keys()]}
                chosen={chosen}
                onChange={choose}
                onPending={setPending}
                max={OTHERS_MAX}
            />
            <div role="alert">{refusal && <p className={css.errorText}>{errorMessage(refusal)}</p>}</div>
            <div className={css.actions}>
                <Button onClick={onClose}>{text("common.cancel")}</Button>
                <Button kind="primary" busy={busy} disabled={!chosen.length || isPending} onClick={() => void begin()}>
                    {text("dialogs.newDirectYes")}
                </Button>
            </div>
        </Dialog>
    );
}
