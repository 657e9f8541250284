import { ChevronLeft } from "lucide-react";
import type { ComponentType } from "react";
import { navigate } from "wouter/use-browser-location";
import { goUp } from "@/lib/back-navigation.ts";
import { useIsPhone } from "@/lib/media.ts";
import { usePageTitle } from "@/lib/page-title.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "@/ui/button.tsx";
import { Segments } from "@/ui/segments.tsx";
import css from "./inbox.module.css";
import type { MessagesProps } from "./item-messages.tsx";
import { Mentions, Saved, Scheduled, Threads } from "./lists.tsx";
import { UnreadStream } from "./unread-stream.tsx";

const LISTS = { mentions: Mentions, threads: Threads, saved: Saved, scheduled: Scheduled };
const NAMES = ["unread", "mentions", "threads", "saved", "scheduled"] as const;

/** The user's inbox, across all communities. */
export function Inbox({
    tab: requested,
    Messages,
}: {
    tab: string | undefined;
    Messages: ComponentType<MessagesProps>;
}) {
    const tab = NAMES.find((name) => name === requested) ?? "unread";
    const List = tab === "unread" ? null : LISTS[tab];
    usePageTitle(text("inbox.title"));
    return (
        <main className={css.page}>
            <header>
                {useIsPhone() && (
                    <IconButton
                        label={text("rooms.back")}
                        icon={<ChevronLeft size={22} />}
                        onClick={() => goUp(routes.home, /^\/(communities\/[^/]+|direct)$/)}
                    />
                )}
                <h1>{text("inbox.title")}</h1>
                <div className={css.tabs}>
                    <Segments
                        label={text("inbox.title")}
                        value={tab}
                        options={NAMES.map((value) => ({ value, label: text(`inbox.${value}`) }))}
                        onChange={(next) =>
                            navigate(routes.inbox(next === "unread" ? undefined : next), { replace: true })
                        }
                    />
                </div>
            </header>
            {List ? <List /> : <UnreadStream Messages={Messages} />}
        </main>
    );
}
