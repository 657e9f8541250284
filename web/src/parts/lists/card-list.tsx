import type { ReactNode } from "react";
import { text } from "@/lib/text/text.ts";
import type { Paged } from "@/lib/use-paged.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Empty, Failed, Loading } from "@/ui/states.tsx";
import css from "./lists.module.css";

interface CardListProps<T> {
    list: Paged<T>;
    /** What an empty list says, or shows in its place. */
    none: ReactNode;
    children: (item: T) => ReactNode;
}

/** A list that is loaded page by page. Its children are `<li>` elements. */
export function CardList<T>({ list: { value, refusal, reload, more }, none, children }: CardListProps<T>) {
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    if (!value.items.length && !value.next) return typeof none === "string" ? <Empty title={none} /> : none;
    return (
        <ul className={css.list}>
            {value.items.map(children)}
            {value.next && (
                <li>
                    <Button onClick={() => attempt(more())}>{text("lists.more")}</Button>
                </li>
            )}
        </ul>
    );
}
