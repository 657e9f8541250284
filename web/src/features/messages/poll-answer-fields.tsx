/** The answers in the poll editor, a field for each. Typing in the last one adds another. */

import { ArrowUp, X } from "lucide-react";
import { type ClipboardEvent, type KeyboardEvent, useId, useRef } from "react";
import { text } from "@/lib/text/text.ts";
import type { FormErrors } from "@/lib/use-form.ts";
import { EmojiButton } from "@/parts/composer/emoji-button.tsx";
import { IconButton } from "@/ui/button.tsx";
import field from "@/ui/field.module.css";
import { ANSWER_CHARS_MAX, ANSWERS_MAX, ANSWERS_MIN, linesOf, withSpareRow } from "./poll-answers.ts";
import css from "./poll-editor.module.css";

interface AnswerFieldsProps {
    answers: readonly string[];
    /** A row's error is under `answer.` and its position. */
    errors: FormErrors;
    onChange: (answers: readonly string[]) => void;
}

export function AnswerFields({ answers, errors, onChange }: AnswerFieldsProps) {
    const id = useId();
    const list = useRef<HTMLFieldSetElement>(null);
    const input = (at: number) => list.current?.querySelectorAll("input")[at];
    const change = (next: readonly string[], focus: number) => {
        input(focus)?.focus();
        onChange(withSpareRow(next));
    };
    const move = (at: number, to: number) => {
        const [one, other] = [answers[at], answers[to]];
        if (one && other !== undefined) change(answers.with(at, other).with(to, one), to);
    };
    const onKeyDown = (event: KeyboardEvent<HTMLInputElement>, at: number) => {
        const { key, altKey, ctrlKey, metaKey, repeat } = event;
        const step = { ArrowUp: -1, ArrowDown: 1 }[key];
        if (event.nativeEvent.isComposing) return;
        if (key === "Enter" && (ctrlKey || metaKey)) event.currentTarget.form?.requestSubmit();
        else if (step && altKey) move(at, at + step);
        else if (step || key === "Enter") input(at + (step ?? 1))?.focus();
        else if (key === "Backspace" && !repeat && !answers[at] && at) change(answers.toSpliced(at, 1), at - 1);
        else return;
        event.preventDefault();
        event.stopPropagation();
    };
    const onPaste = (event: ClipboardEvent, at: number) => {
        const lines = linesOf(event.clipboardData.getData("text/plain"));
        if (lines.length < 2) return;
        event.preventDefault();
        const free = ANSWERS_MAX - answers.filter(Boolean).length;
        change(answers.toSpliced(at + 1, 0, ...lines.slice(0, free)).filter(Boolean), at);
    };
    const emojiTarget = (at: number) => ({
        focus: () => input(at)?.focus(),
        insert: (emoji: string) => change(answers.with(at, `${emoji} ${answers[at]}`), at),
    });
    return (
        <fieldset ref={list} className={css.answers}>
            <legend>{text("polls.answers")}</legend>
            {answers.map((answer, at) => {
                const [number, error] = [at + 1, errors[`answer.${at}`]];
                const label = text("polls.answer", { number });
                const isSpare = !answer && at >= ANSWERS_MIN && number === answers.length;
                return (
                    <div key={at}>
                        <div className={css.row} data-spare={isSpare || undefined}>
                            <EmojiButton field={{ current: emojiTarget(at) }} />
                            <input
                                name={`answer.${at}`}
                                value={answer}
                                dir="auto"
                                aria-label={label}
                                aria-invalid={!!error || undefined}
                                aria-describedby={error ? id : undefined}
                                placeholder={isSpare ? text("polls.addAnswer") : label}
                                maxLength={ANSWER_CHARS_MAX}
                                autoComplete="off"
                                enterKeyHint="next"
                                onInput={(event) => change(answers.with(at, event.currentTarget.value), at)}
                                onKeyDown={(event) => onKeyDown(event, at)}
                                onPaste={(event) => onPaste(event, at)}
                            />
                            {answer && at > 0 && (
                                <IconButton
                                    label={text("polls.moveUp", { number })}
                                    icon={<ArrowUp size={16} />}
                                    onClick={() => move(at, at - 1)}
                                />
                            )}
                            {!isSpare && answers.length > ANSWERS_MIN && (
                                <IconButton
                                    label={text("polls.removeAnswer", { number })}
                                    icon={<X size={16} />}
                                    onClick={() => change(answers.toSpliced(at, 1), at)}
                                />
                            )}
                        </div>
                        {error && (
                            <p id={id} className={field.error}>
                                {error}
                            </p>
                        )}
                    </div>
                );
            })}
            <p className={field.hint}>{text("polls.answersHint", { count: ANSWERS_MAX })}</p>
        </fieldset>
    );
}
