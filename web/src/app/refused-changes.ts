import type { RefusedChange } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { toast } from "@/ui/toasts.tsx";

const KEYS = {
    react: "notSent.reaction",
    unreact: "notSent.reaction",
    pin: "notSent.pin",
    unpin: "notSent.pin",
    edit: "notSent.edit",
    delete: "notSent.delete",
} as const;

const show = ({ change, refusal }: RefusedChange) => toast(`${text(KEYS[change.op])} ${errorMessage(refusal)}`);

/** Reports changes from an earlier visit or another tab that the server has refused, once the page is in view. */
export function showRefusedChanges(): void {
    const { refusedChanges } = client.state;
    const showAll = () => {
        if (document.visibilityState !== "visible" || !refusedChanges.get().length) return;
        refusedChanges.get().forEach(show);
        refusedChanges.set([]);
    };
    refusedChanges.subscribe(showAll);
    document.addEventListener("visibilitychange", showAll);
    showAll();
}
