import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { toast } from "@/ui/toasts.tsx";

/** Notifies a community's owner of requests to claim an imported person's history. */
export function followClaimRequests(): () => void {
    return client.on("push", (push) => {
        if (push.ev !== "community" || !push.claim_requested) return;
        toast(text("claims.requested"), {
            label: text("notify.show"),
            run: () => navigate(routes.communitySettings(push.community, "people")),
        });
    });
}
