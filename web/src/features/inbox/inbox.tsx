import { ChevronLeft } from "lucide-react";
import { navigate } from "wouter/use-browser-location";
import { goUp } from "@/lib/back-navigation.ts";
import { useIsPhone } from "@/lib/media.ts";
import { usePageTitle } from "@/lib/page-title.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import lists from "@/parts/lists/lists.module.css";
import { IconButton } from "@/ui/button.tsx";
import { Segments } from "@/ui/segments.tsx";
import css from "./inbox.module.css";
import { Mentions, Saved, Scheduled, Threads } from "./lists.tsx";

const TABS = { mentions: Mentions, threads: Threads, saved: Saved, scheduled: Scheduled };
const NAMES = ["mentions", "threads", "saved", "scheduled"] as const;

/** What concerns the person, across all communities. */
export default function Inbox({ tab: asked }: { tab: string | undefined }) {
    const tab = NAMES.find((name) => name === asked) ?? "mentions";
    const List = TABS[tab];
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
            </header>
            <div className={lists.bar}>
                <Segments
                    label={text("inbox.title")}
                    value={tab}
                    options={NAMES.map((value) => ({ value, label: text(`inbox.${value}`) }))}
                    onChange={(next) => navigate(routes.inbox(next), { replace: true })}
                />
            </div>
            <List />
        </main>
    );
}
