import { MEMBER_ACTIONS_MAX, type Member, type Page, type UserId } from "@hubbub/sdk";
import { useRef, useState } from "react";
import { text } from "@/lib/text/text.ts";
import { toast } from "@/ui/toasts.tsx";

/** Selecting all matches, and acting on them, each take at most this many requests. A larger raid takes several rounds. */
const PAGES_MAX = 10;
const SELECTED_MAX = PAGES_MAX * MEMBER_ACTIONS_MAX;

const sayFull = () => toast(text("bulk.full", { count: SELECTED_MAX }));

/** The selected members, across pages. `shown` is the current page. */
export function useSelection(shown: readonly Member[], isSelectable: (member: Member) => boolean) {
    const [selected, setSelected] = useState<ReadonlyMap<UserId, Member>>(new Map());
    const anchor = useRef<UserId | null>(null);
    const has = (member: Member) => selected.has(member.user.id);
    const set = (members: readonly Member[], on: boolean) => {
        const next = new Map(selected);
        for (const member of members.filter(isSelectable)) {
            if (on) next.set(member.user.id, member);
            else next.delete(member.user.id);
        }
        if (next.size > SELECTED_MAX) sayFull();
        setSelected(new Map([...next].slice(0, SELECTED_MAX)));
    };
    return {
        members: [...selected.values()],
        has,
        set,
        /** With `isRange`, also all members between this one and the one toggled before. */
        toggle(member: Member, isRange: boolean): void {
            const to = shown.indexOf(member);
            const from = isRange ? shown.findIndex(({ user }) => user.id === anchor.current) : -1;
            set(from < 0 ? [member] : shown.slice(Math.min(from, to), Math.max(from, to) + 1), !has(member));
            anchor.current = member.user.id;
        },
        async addAll(load: (cursor: string) => Promise<Page<Member>>): Promise<void> {
            const found: Member[] = [];
            let cursor: string | null = "";
            for (let pages = 0; cursor !== null && pages < PAGES_MAX; pages++) {
                const page: Page<Member> = await load(cursor);
                found.push(...page.items);
                cursor = page.next;
            }
            if (cursor) sayFull();
            set(found, true);
        },
        remove: (users: readonly UserId[]) =>
            setSelected((before) => new Map([...before].filter(([id]) => !users.includes(id)))),
        clear: () => setSelected(new Map()),
    };
}

export type Selection = ReturnType<typeof useSelection>;
