import { type CommunityId, listMembers, type Member } from "@hubbub/sdk";
import { ChevronLeft, ChevronRight } from "lucide-react";
import { useRef, useState } from "react";
import { useSearch } from "wouter";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { numberOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { type OfferedActions, useMemberActions } from "@/parts/moderation/use-member-actions.tsx";
import { Button } from "@/ui/button.tsx";
import { Panel } from "@/ui/panel.tsx";
import { Empty, Failed, Loading } from "@/ui/states.tsx";
import type { SectionProps } from "../section-props.ts";
import { useAfterDialog } from "../use-after-dialog.ts";
import { BulkBar } from "./bulk-bar.tsx";
import { FilterBar } from "./filter-bar.tsx";
import { type Filters, isFiltered, queryOf, readFilters, writeFilters } from "./filters.ts";
import { MemberTable } from "./member-table.tsx";
import css from "./members.module.css";
import { useSelection } from "./use-selection.ts";

const changeFilters = (changes: Partial<Filters>) =>
    navigate(location.pathname + writeFilters({ ...readFilters(location.search), ...changes }), { replace: true });

export function Members({ id }: SectionProps) {
    // Only to follow changes: its value is already decoded, and a "%" in the search would be decoded twice.
    useSearch();
    const filters = readFilters(location.search);
    const actionsOn = useMemberActions(id);
    return (
        <>
            <FilterBar community={id} filters={filters} onChange={changeFilters} />
            {/* Changing the filters clears the selection, so that actions never affect hidden members. */}
            <Matches key={writeFilters(filters)} community={id} filters={filters} actionsOn={actionsOn} />
        </>
    );
}

interface MatchesProps {
    community: CommunityId;
    filters: Filters;
    actionsOn: (member: Member) => OfferedActions;
}

/** Shows one page at a time, so its cost does not depend on the size of the community. */
function Matches({ community, filters, actionsOn }: MatchesProps) {
    const [query] = useState(() => queryOf(filters, client.serverNow()));
    /** The cursors of the pages up to the current one. */
    const [trail, setTrail] = useState<readonly { cursor: string; skipped: number }[]>([]);
    const { cursor = "", skipped = 0 } = trail.at(-1) ?? {};
    const load = (cursor: string) => listMembers(client.api, community, { ...query, cursor });
    const { value, refusal, reload } = useLoaded(cursor, () => load(cursor));
    useAfterDialog(reload);
    const { items = [], next = null } = value ?? {};
    const selection = useSelection(items, (member) => actionsOn(member).isSelectable);
    const summary = useRef<HTMLParagraphElement>(null);
    const turn = (to: typeof trail) => {
        setTrail(to);
        summary.current?.focus();
    };
    const isPaged = !!(cursor || next);
    const range = { from: numberOf(skipped + 1), to: numberOf(skipped + items.length) };
    return (
        <div className={css.matches}>
            <div className={css.summary}>
                <p ref={summary} role="status" tabIndex={-1}>
                    {value &&
                        (isPaged && items.length
                            ? text("members.range", range)
                            : text("members.count", { count: items.length }))}
                </p>
                {isFiltered(filters) && (
                    <Button kind="quiet" onClick={() => changeFilters({ q: "", role: "", joined: "", status: "" })}>
                        {text("members.reset")}
                    </Button>
                )}
            </div>
            <BulkBar
                community={community}
                selection={selection}
                onSelectAll={isPaged && isFiltered(filters) ? () => selection.addAll(load) : null}
                onChanged={reload}
            />
            <Panel>
                {!value && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
                {value && !items.length && <Empty title={text("members.none")} />}
                {items.length > 0 && (
                    <MemberTable community={community} members={items} selection={selection} actionsOn={actionsOn} />
                )}
            </Panel>
            {isPaged && (
                <div className={css.summary}>
                    <Button disabled={!cursor} onClick={() => turn(trail.slice(0, -1))}>
                        <ChevronLeft size={16} className="pointing" />
                        {text("members.previous")}
                    </Button>
                    <Button
                        disabled={!next}
                        onClick={() => next && turn([...trail, { cursor: next, skipped: skipped + items.length }])}
                    >
                        {text("members.next")}
                        <ChevronRight size={16} className="pointing" />
                    </Button>
                </div>
            )}
        </div>
    );
}
