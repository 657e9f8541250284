import { type AuditEntry, type CommunityId, listAuditLog, type User } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { client, nameAt, useValue } from "@/lib/client.ts";
import { shortMomentOf } from "@/lib/format.ts";
import { english } from "@/lib/text/en.ts";
import { isKey, text } from "@/lib/text/text.ts";
import { usePaged } from "@/lib/use-paged.ts";
import { Actor } from "@/parts/moderation/actor.tsx";
import { PersonFilter } from "@/parts/person/person-filter.tsx";
import { PersonName } from "@/parts/person/person-name.tsx";
import { useRoles } from "@/parts/roles/use-roles.ts";
import { Select } from "@/ui/field.tsx";
import { Panel } from "@/ui/panel.tsx";
import css from "../community.module.css";
import { PagedRows } from "../paged-rows.tsx";
import type { SectionProps } from "../section-props.ts";
import { type Changes, linesOf, subjectOf } from "./audit-changes.ts";

const PREFIX = "action.";
/** The filter offers every action that has a text. */
const ACTIONS = Object.keys(english).flatMap((key) => (key.startsWith(PREFIX) ? key.slice(PREFIX.length) : []));

function labelOf(action: string): string {
    const key = PREFIX + action;
    return isKey(key) ? text(key) : action;
}

export function AuditLog({ id }: SectionProps) {
    const [action, setAction] = useState("");
    const [by, setBy] = useState<User | null>(null);
    const [target, setTarget] = useState<User | null>(null);
    const filters = { action, by: by?.id, target: target?.id };
    const list = usePaged(JSON.stringify(filters), (cursor) => listAuditLog(client.api, id, filters, cursor));
    const anyone = { community: id, none: text("audit.anyone") };
    return (
        <>
            <div className={css.bar}>
                <Select
                    label={text("audit.action")}
                    className={css.grows ?? ""}
                    value={action}
                    onChange={(event) => setAction(event.currentTarget.value)}
                >
                    <option value="">{text("audit.all")}</option>
                    {ACTIONS.map((one) => (
                        <option key={one} value={one}>
                            {labelOf(one)}
                        </option>
                    ))}
                </Select>
                <PersonFilter label={text("audit.by")} value={by} onChange={setBy} {...anyone} />
                <PersonFilter label={text("audit.target")} value={target} onChange={setTarget} {...anyone} />
            </div>
            <Panel>
                <PagedRows list={list} none={text("audit.none")}>
                    {(entry) => <Entry key={entry.id} community={id} entry={entry} />}
                </PagedRows>
            </Panel>
        </>
    );
}

function Entry({ community, entry }: { community: CommunityId; entry: AuditEntry }) {
    const { action, target, name, by, ts, reason } = entry;
    const changes = entry.changes as Changes;
    const roles = useRoles(community);
    const subject = subjectOf(changes) ?? "";
    useEffect(() => {
        if (subject) client.people.need(subject);
    }, [subject]);
    const subjectName = nameAt(useValue(client.state.users.of(subject)), community);
    const nameOf = (id: string) =>
        id && id === subject
            ? subjectName
            : ((roles?.find((role) => role.id === id) ?? client.state.rooms.get().get(id))?.name ??
              nameAt(client.state.users.get(id), community));
    return (
        <article className={css.entry}>
            <p>
                <b>{labelOf(action)}</b>
                {(name || target) && ": "}
                {name === null ? target && <PersonName id={target} /> : <bdi>{name || target}</bdi>}
            </p>
            {reason && <p>{text("moderation.because", { reason })}</p>}
            <ul className={css.changes}>
                {linesOf(changes, nameOf).map((line) => (
                    <li key={line}>{line}</li>
                ))}
            </ul>
            <p className={css.small}>
                <Actor id={by} /> · {shortMomentOf(ts)}
            </p>
        </article>
    );
}
