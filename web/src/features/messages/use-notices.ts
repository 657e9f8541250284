import { useLayoutEffect, useState } from "react";
import type { ListState } from "./list-state.ts";
import type { Between, NoticesBetween } from "./notices.tsx";

/** The notices above a row. The index after the last row gives those at the end of the list. */
export type NoticesAt = (index: number) => Between | null | undefined;

/** Holds the notices of a list. `RoomNotices` delivers them through the setter once it is loaded. */
export function useNotices({ line, entries, autoScroll }: ListState) {
    const [between, setBetween] = useState<NoticesBetween | null>(null);
    useLayoutEffect(autoScroll.stay, [autoScroll, between]);
    // Notices from before the first loaded message wait until the older messages are loaded.
    const noticesAt: NoticesAt = (index) =>
        between?.(entries[index - 1], entries[index], line.moreBefore ? (line.messages[0]?.seq ?? Infinity) - 1 : 0);
    return [noticesAt, setBetween] as const;
}
