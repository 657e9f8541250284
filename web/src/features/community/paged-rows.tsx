import type { ReactNode } from "react";
import { text } from "@/lib/text/text.ts";
import type { Paged } from "@/lib/use-paged.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./community.module.css";

interface PagedRowsProps<T> {
    list: Paged<T>;
    /** Shown when the list is empty. */
    none: string;
    children: (item: T) => ReactNode;
}

/** The rows of a panel, with their loading, failed and empty states and a button for the next page. */
export function PagedRows<T>({ list: { value, refusal, reload, more }, none, children }: PagedRowsProps<T>) {
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    return (
        <>
            {value.items.map(children)}
            {!value.items.length && !value.next && <Row title="" hint={none} />}
            {value.next && (
                <div className={css.more}>
                    <Button onClick={() => attempt(more())}>{text("forms.more")}</Button>
                </div>
            )}
        </>
    );
}
