import { answerRequest, type RoomEntry } from "@hubbub/sdk";
import { useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { blockedPeople } from "@/lib/blocked.ts";
import { client, useCommunities, useUser, useValue } from "@/lib/client.ts";
import { focusRoomComposer } from "@/lib/focus-composer.ts";
import { isPhone } from "@/lib/media.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { block } from "@/parts/moderation/blocks.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./request-bar.module.css";

/** Asks what to do with a conversation that a stranger has begun. In a group, people are blocked from their cards. */
export function RequestBar({ room }: { room: RoomEntry }) {
    const [first = ""] = room.people;
    const user = useUser(first);
    const isGroup = room.kind === "group";
    const isBlocked = useValue(blockedPeople).includes(first) && !isGroup;
    const hasModerators = useCommunities().size > 0;
    const [isBusy, setBusy] = useState(false);
    const run = (action: () => Promise<void>) => () => {
        setBusy(true);
        attempt(action().finally(() => setBusy(false)));
    };
    const answer = async (isAccepted: boolean) => {
        await answerRequest(client.api, room.id, isAccepted);
        await client.directory.read(null);
    };
    const accept = async () => {
        await answer(true);
        if (!isPhone()) focusRoomComposer();
    };
    const decline = async () => {
        await answer(false);
        navigate(routes.home, { replace: true });
        toast(text("requests.declined"), { label: text("notify.show"), run: () => navigate(routes.room(room.id)) });
    };
    // Anyone can take a friend's display name, but not their username.
    const name = user ? `${user.display} (@${user.name})` : text("common.someone");
    return (
        <section className={css.bar} aria-label={text("requests.one")}>
            <p>
                <b>{isGroup ? text("requests.group") : text("requests.from", { name })}</b>
                {text(room.request === "declined" ? "requests.declinedNote" : "requests.note")}
            </p>
            <div>
                {!isBlocked && (
                    <Button kind="primary" disabled={isBusy} onClick={run(accept)}>
                        {text("requests.accept")}
                    </Button>
                )}
                {room.request === "open" && (
                    <Button disabled={isBusy} onClick={run(decline)}>
                        {text("requests.decline")}
                    </Button>
                )}
                {!isGroup && !isBlocked && (
                    <Button kind="quiet" disabled={isBusy} onClick={run(() => block(first, true).then(decline))}>
                        {text("blocks.block")}
                    </Button>
                )}
                {!isGroup && hasModerators && (
                    <Button kind="quiet" onClick={() => openDialog({ kind: "report-direct", user: first })}>
                        {text("requests.report")}
                    </Button>
                )}
            </div>
        </section>
    );
}
