import type { CommunityId } from "@hubbub/sdk";
import { ListFilter } from "lucide-react";
import { type ChangeEvent, useEffect, useState } from "react";
import { isSameDay, shortMomentOf, timeOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { useRoles } from "@/parts/roles/use-roles.ts";
import { Button } from "@/ui/button.tsx";
import { Field, Select } from "@/ui/field.tsx";
import { Badge } from "@/ui/panel.tsx";
import { type Filters, PERIODS, SORTS, STATUSES, secondsOf } from "./filters.ts";
import css from "./members.module.css";

/** The search waits for a pause in typing. */
const PAUSE_MS = 250;

interface FilterBarProps {
    community: CommunityId;
    filters: Filters;
    onChange: (changes: Partial<Filters>) => void;
}

/** Search, filters and order. On a phone, a button unfolds all but the search. */
export function FilterBar({ community, filters, onChange }: FilterBarProps) {
    const { q, role, joined, status } = filters;
    const roles = useRoles(community)?.filter(({ id }) => id !== community);
    const [isOpen, setOpen] = useState(false);
    /** Text that has not been searched for yet. */
    const [typed, setTyped] = useState<string | null>(null);
    useEffect(() => {
        if (typed === null) return;
        if (typed === q) return setTyped((now) => (now === q ? null : now));
        const timer = setTimeout(() => onChange({ q: typed }), PAUSE_MS);
        return () => clearTimeout(timer);
    }, [typed, q, onChange]);
    const bind = (name: keyof Filters) => ({
        value: filters[name],
        className: css.filter ?? "",
        onChange: (event: ChangeEvent<HTMLSelectElement>) => onChange({ [name]: event.currentTarget.value }),
    });
    const active = [role, joined, status].filter(Boolean).length;
    return (
        <div className={css.filters} data-open={isOpen || undefined}>
            <div className={css.search}>
                <Field
                    type="search"
                    label={text("members.find")}
                    value={typed ?? q}
                    onChange={(event) => setTyped(event.currentTarget.value)}
                    autoComplete="off"
                />
                <Button aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
                    <ListFilter size={16} />
                    {text("members.filters")}
                    {active > 0 && <Badge kind="accent">{active}</Badge>}
                </Button>
            </div>
            <Select label={text("members.joined")} {...bind("joined")}>
                <option value="">{text("members.anyTime")}</option>
                {joined && !secondsOf(joined) && (
                    <option value={joined}>
                        {text("members.since", {
                            date: isSameDay(joined, new Date().toISOString()) ? timeOf(joined) : shortMomentOf(joined),
                        })}
                    </option>
                )}
                {PERIODS.map(([one]) => (
                    <option key={one} value={one}>
                        {text(`members.${one}`)}
                    </option>
                ))}
            </Select>
            <Select label={text("field.role")} {...bind("role")}>
                <option value="">{text("members.anyRole")}</option>
                {roles?.map(({ id, name }) => (
                    <option key={id} value={id}>
                        {name}
                    </option>
                ))}
            </Select>
            <Select label={text("members.status")} {...bind("status")}>
                <option value="">{text("members.anyStatus")}</option>
                {STATUSES.map((one) => (
                    <option key={one} value={one}>
                        {text(`members.${one}`)}
                    </option>
                ))}
            </Select>
            <Select label={text("members.sort")} {...bind("sort")}>
                {SORTS.map((one) => (
                    <option key={one} value={one}>
                        {text(`members.${one}`)}
                    </option>
                ))}
            </Select>
        </div>
    );
}
