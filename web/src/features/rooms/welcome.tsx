import { Plus, Ticket } from "lucide-react";
import { useMe } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { Button } from "@/ui/button.tsx";
import css from "./first-steps.module.css";
import { OpenCommunities } from "./open-communities.tsx";
import { useOpenCommunities } from "./use-open-communities.ts";

const OPEN_SHOWN = 3;

/** The first page of someone who is in no community yet. */
export default function Welcome() {
    const name = useMe()?.display ?? "";
    const { items, isLoading, refusal } = useOpenCommunities("");
    const ways = [
        { key: "create", icon: <Plus size={20} />, run: () => openDialog({ kind: "new-community" }) },
        { key: "join", icon: <Ticket size={20} />, run: () => openDialog({ kind: "join" }) },
    ] as const;
    return (
        <main className={css.page}>
            <img src="/icon.svg" alt="" width={64} height={64} />
            <h1>{text("welcome.title", { name })}</h1>
            <p>{text("welcome.note")}</p>
            <ul>
                {ways.map(({ key, icon, run }) => (
                    <li key={key}>
                        <span className={css.icon}>{icon}</span>
                        <div>
                            <h2>{text(`welcome.${key}`)}</h2>
                            <p>{text(`welcome.${key}Note`)}</p>
                        </div>
                        <Button kind={key === "create" ? "primary" : "plain"} onClick={run}>
                            {text(key === "create" ? "dialogs.create" : "dialogs.joinYes")}
                        </Button>
                    </li>
                ))}
            </ul>
            {(items.length > 0 || (refusal && !isLoading)) && (
                <section className={css.open}>
                    <header>
                        <h2>{text("directory.title")}</h2>
                        <Button onClick={() => openDialog({ kind: "directory" })}>{text("directory.all")}</Button>
                    </header>
                    <OpenCommunities items={items.slice(0, OPEN_SHOWN)} />
                </section>
            )}
        </main>
    );
}
