/** Redirects other platforms' message links to the imported messages. */

import { movedMessage } from "@hubbub/sdk";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { toast } from "@/ui/toasts.tsx";

/** Slack, Discord, Zulip, Matrix, Rocket.Chat and Gitter. Only a prefilter: the node resolves the link. */
const FOREIGN_LINK =
    /\/archives\/\w+\/p\d|\/channels\/[^/]+\/\d+\/\d|#narrow\/.*\/(near|with)\/\d|matrix\.to\/#\/.*\/(\$|%24)|[?&](msg|at)=\w/;

async function follow(url: string, replace = false): Promise<void> {
    const { room, seq } = await movedMessage(client.api, url);
    navigate(routes.message(room, seq), { replace });
}

function onClick(event: MouseEvent): void {
    const href = (event.target as Element).closest?.<HTMLAnchorElement>("article a[target=_blank]")?.href;
    if (!href || !FOREIGN_LINK.test(href) || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    follow(href).catch(() => open(href, "_blank", "noopener,noreferrer"));
}

/** Also for a page that was opened as `/moved?url=LINK`, or at an old link's path on this host. */
export function followOldLinks(): () => void {
    const opened = new URL(performance.getEntriesByType("navigation")[0]?.name ?? location.href);
    const url = opened.pathname === "/moved" ? opened.searchParams.get("url") : opened.href;
    if (url && FOREIGN_LINK.test(url)) follow(url, true).catch(() => toast(text("claims.notImported")));
    document.addEventListener("click", onClick);
    return () => document.removeEventListener("click", onClick);
}
