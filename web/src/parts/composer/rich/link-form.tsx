import type { EditorView } from "prosemirror-view";
import { type FormEvent, useState } from "react";
import { createPortal } from "react-dom";
import { text } from "@/lib/text/text.ts";
import { Button } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import { Floating } from "@/ui/floating.tsx";
import css from "./rich.module.css";
import { schema } from "./schema.ts";
import { urlOf } from "./url.ts";

const { link } = schema.marks;

/** Prompts for the URL of the selection, or of the link at the caret. */
export function LinkForm({ view, onClose }: { view: EditorView; onClose: () => void }) {
    const [{ from, to, href }] = useState(() => linkAt(view));
    const [at] = useState(() => {
        const [start, end] = [view.coordsAtPos(from), view.coordsAtPos(to)];
        return new DOMRect(Math.min(start.left, end.left), start.top, 0, end.bottom - start.top);
    });
    const [problem, setProblem] = useState("");
    const change = (next: string | null) => {
        const { tr } = view.state;
        if (from === to && next)
            tr.insertText(next, from).addMark(from, from + next.length, link.create({ href: next }));
        else tr.removeMark(from, to, link);
        if (from !== to && next) tr.addMark(from, to, link.create({ href: next }));
        onClose();
        view.dispatch(tr.removeStoredMark(link));
        view.focus();
    };
    const submit = (event: FormEvent<HTMLFormElement>) => {
        event.preventDefault();
        event.stopPropagation();
        const typed = String(new FormData(event.currentTarget).get("url")).trim();
        const url = urlOf(typed) ?? (typed.includes(".") ? urlOf(`https://${typed}`) : null);
        if (url) change(url);
        else setProblem(text("composer.badUrl"));
    };
    return createPortal(
        <Floating at={at} role="dialog" label={text("composer.link")} onClose={onClose}>
            <form className={css.linkForm} noValidate onSubmit={submit}>
                <Field
                    name="url"
                    type="url"
                    data-focus=""
                    autoComplete="off"
                    placeholder="https://"
                    label={text("composer.url")}
                    defaultValue={href}
                    error={problem || undefined}
                />
                <div>
                    {href && (
                        <Button kind="quiet" onClick={() => change(null)}>
                            {text("composer.unlink")}
                        </Button>
                    )}
                    <Button kind="primary" type="submit">
                        {text("common.save")}
                    </Button>
                </div>
            </form>
        </Floating>,
        document.body,
    );
}

/** The selection, or the whole link at the caret. */
function linkAt({ state: { doc, selection } }: EditorView): { from: number; to: number; href: string } {
    const { from, to, empty, $from } = selection;
    const mark = link.isInSet($from.marks()) ?? link.isInSet($from.nodeAfter?.marks ?? []);
    if (!mark) return { from, to, href: "" };
    if (!empty) return { from, to, href: mark.attrs.href };
    let [begin, end] = [from, from];
    doc.nodesBetween($from.start(), $from.end(), (node, at) => {
        if (!mark.isInSet(node.marks) || at > from || at + node.nodeSize < from) return;
        [begin, end] = [Math.min(begin, at), Math.max(end, at + node.nodeSize)];
    });
    return { from: begin, to: end, href: mark.attrs.href };
}
