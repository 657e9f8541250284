import { Square, SquareCheckBig } from "lucide-react";
import { text } from "@/lib/text/core.ts";
import css from "./markdown.module.css";

export function TaskMark({ checked }: { checked: boolean }) {
    const Icon = checked ? SquareCheckBig : Square;
    return (
        <span className={css.check}>
            <Icon size={16} aria-hidden="true" />
            <span className="visually-hidden" dir="auto">
                {text(checked ? "markdown.done" : "markdown.toDo")}{" "}
            </span>
        </span>
    );
}
