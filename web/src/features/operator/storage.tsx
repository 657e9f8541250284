import { type NamedUsage, readStorage } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { numberOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Panel } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { bytesOf } from "./metrics.ts";
import css from "./operator.module.css";

/** Disk use by community, room and person. Loaded once, since the node scans all logs for it. */
export function Storage() {
    const { value, refusal, reload } = useLoaded("storage", () => readStorage(client.api));
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    const { store_bytes, total, conversations, deleted_rooms } = value;
    const tiles = [
        [text("storage.database"), store_bytes, text("storage.messageCount", { count: total.messages })],
        [text("storage.files"), total.file_bytes, text("storage.fileCount", { count: total.files })],
        [text("storage.conversations"), sizeOf(conversations), text("storage.conversationsHint")],
        [text("storage.deleted"), sizeOf(deleted_rooms), text("storage.deletedHint")],
    ] as const;
    return (
        <>
            <dl className={css.tiles}>
                {tiles.map(([title, bytes, hint]) => (
                    <div key={title}>
                        <dt>{title}</dt>
                        <dd>
                            <b>{bytesOf(bytes)}</b>
                            <span>{hint}</span>
                        </dd>
                    </div>
                ))}
            </dl>
            <Largest title={text("storage.communities")} entries={value.communities} />
            <Largest title={text("storage.rooms")} entries={value.rooms} />
            <Largest title={text("storage.people")} entries={value.people} />
        </>
    );
}

const sizeOf = (usage: { message_bytes: number; file_bytes: number }) => usage.message_bytes + usage.file_bytes;

function Largest({ title, entries }: { title: string; entries: readonly NamedUsage[] }) {
    if (!entries.length) return null;
    return (
        <Panel title={title}>
            {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable area must be reachable by keyboard */}
            <section className={css.scroll} tabIndex={0} aria-label={title}>
                <table className={css.table} data-dense data-even>
                    <thead>
                        <tr>
                            <th>{text("storage.name")}</th>
                            <th data-number>{text("storage.size")}</th>
                            <th data-number>{text("storage.messages")}</th>
                            <th data-number>{text("storage.files")}</th>
                            <th data-number>{text("storage.inFiles")}</th>
                        </tr>
                    </thead>
                    <tbody>
                        {entries.map((entry) => (
                            <tr key={entry.id}>
                                <td>{entry.community ? `#${entry.name} · ${entry.community}` : entry.name}</td>
                                <td data-number>{bytesOf(sizeOf(entry))}</td>
                                <td data-number>{numberOf(entry.messages)}</td>
                                <td data-number>{numberOf(entry.files)}</td>
                                <td data-number>{bytesOf(entry.file_bytes)}</td>
                            </tr>
                        ))}
                    </tbody>
                </table>
            </section>
        </Panel>
    );
}
