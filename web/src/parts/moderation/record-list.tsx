import type { MemberRecord } from "@hubbub/sdk";
import { StickyNote, Trash2, Undo2 } from "lucide-react";
import { agoOf } from "@/lib/ago.ts";
import { momentOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "@/ui/button.tsx";
import { Badge } from "@/ui/panel.tsx";
import { Actor } from "./actor.tsx";
import css from "./history.module.css";
import { SANCTION_ICONS } from "./sanctions.tsx";

const ICONS = {
    ...SANCTION_ICONS,
    warning: SANCTION_ICONS.warn,
    note: <StickyNote size={16} />,
    unban: <Undo2 size={16} />,
};

interface RecordListProps {
    records: readonly MemberRecord[];
    onDelete?: (record: MemberRecord) => void;
}

/** A member's notes, warnings and sanctions. */
export function RecordList({ records, onDelete }: RecordListProps) {
    if (!records.length) return <p className={css.none}>{text("records.none")}</p>;
    return (
        <ol className={css.records}>
            {records.map((record) => {
                const { id, kind, by, created_at, acknowledged_at } = record;
                return (
                    <li key={id} data-kind={kind}>
                        <span className={css.mark}>{ICONS[kind]}</span>
                        <div>
                            <p className={css.kind}>
                                {text(`records.${kind}`)}
                                {kind === "warning" && (
                                    <Badge kind={acknowledged_at ? "ok" : "plain"}>
                                        {text(acknowledged_at ? "records.acknowledged" : "records.pending")}
                                    </Badge>
                                )}
                            </p>
                            {record.text && (
                                <p dir="auto" className={css.words}>
                                    {record.text}
                                </p>
                            )}
                            <small>
                                <Actor id={by} /> ·{" "}
                                <time dateTime={created_at} title={momentOf(created_at)}>
                                    {agoOf(created_at)}
                                </time>
                            </small>
                        </div>
                        {onDelete && (kind === "note" || kind === "warning") && (
                            <IconButton
                                label={text(`records.${kind}Delete`)}
                                icon={<Trash2 size={16} />}
                                onClick={() => onDelete(record)}
                            />
                        )}
                    </li>
                );
            })}
        </ol>
    );
}
