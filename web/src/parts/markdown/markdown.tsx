/** Renders a message's Markdown, from its syntax tree straight to elements and never through HTML. */

import { createElement, type ReactNode, useMemo } from "react";
import { CodeBlock } from "./code-block.tsx";
import { EmojiName } from "./emoji-name.tsx";
import css from "./markdown.module.css";
import { PersonMention, RoleMention, RoomMention } from "./mentions.tsx";
import { MessageLink } from "./message-link.tsx";
import { parse } from "./parse.ts";
import { isOnlyEmoji, wordsOf } from "./plain-text.ts";
import { Spoiler } from "./spoiler.tsx";
import { TableBlock } from "./table-block.tsx";
import { TaskMark } from "./task-mark.tsx";
import type { Block, Inline } from "./tree.ts";

interface MarkdownProps {
    text: string;
    /** Appended inside the last paragraph. */
    end?: ReactNode;
    /** Renders one line without blocks, links or buttons, for use inside a clickable element. */
    inline?: boolean;
}

export function Markdown({ text, end, inline = false }: MarkdownProps) {
    const blocks = useMemo(() => parse(text), [text]);
    if (inline) return createElement("span", { className: css.inline, dir: "auto" }, ...words(wordsOf(blocks), true));
    const last = blocks.at(-1);
    const holdsEnd = last?.type === "paragraph" || last?.type === "heading";
    const outline: number[] = [];
    const children = blocks.map((block) => draw(block, outline, end && holdsEnd && block === last ? end : null));
    if (end && !holdsEnd) children.push(<p>{end}</p>);
    const className = `${css.markdown} ${isOnlyEmoji(blocks) ? css.big : ""} ${STACKED.test(text) ? css.stacked : ""}`;
    return createElement("div", { className }, ...children);
}

/** More combining marks than any language needs. They would overlap adjacent lines. */
const STACKED = /\p{Mn}{5}/u;

// Children are spread as arguments: they are never reordered, so they need no keys.

/** `outline` holds the source levels of the headings above the block. */
function draw(block: Block, outline: number[], end: ReactNode = null): ReactNode {
    switch (block.type) {
        case "paragraph":
            return createElement("p", null, ...words(block.children), end);
        case "heading": {
            // The size follows the source, but heading levels skip none, to keep the page's outline valid.
            while ((outline.at(-1) ?? 0) >= block.level) outline.pop();
            const rank = Math.min(outline.push(block.level) + 1, 6);
            return createElement(`h${rank}`, { dir: "auto", "data-level": block.level }, ...words(block.children), end);
        }
        case "code":
            return <CodeBlock code={block.text} language={block.language} />;
        case "quote":
            return createElement("blockquote", { dir: "auto" }, ...block.blocks.map((inner) => draw(inner, outline)));
        case "rule":
            return <hr />;
        case "table":
            return <TableBlock align={block.align} rows={block.rows} draw={words} />;
        case "list": {
            const items = block.items.map(({ checked, blocks }) =>
                createElement(
                    "li",
                    { className: checked === null ? undefined : css.task, dir: "auto" },
                    checked === null ? null : <TaskMark checked={checked} />,
                    ...blocks.map((inner) => draw(inner, outline)),
                ),
            );
            if (block.start === null) return createElement("ul", null, ...items);
            const digits = String(block.start + items.length).length;
            return createElement("ol", { start: block.start, style: { "--digits": digits } }, ...items);
        }
    }
}

/** `isQuiet` draws nothing that could be clicked. */
function words(children: readonly Inline[], isQuiet = false): ReactNode[] {
    return children.map((node) => (typeof node === "string" ? node : mark(node, isQuiet)));
}

function mark(node: Exclude<Inline, string>, isQuiet: boolean): ReactNode {
    switch (node.type) {
        case "strong":
            return createElement("strong", null, ...words(node.children, isQuiet));
        case "emphasis":
            return createElement("em", null, ...words(node.children, isQuiet));
        case "strike":
            return createElement("del", null, ...words(node.children, isQuiet));
        case "spoiler":
            return <Spoiler isQuiet={isQuiet}>{createElement("span", null, ...words(node.children, isQuiet))}</Spoiler>;
        case "code":
            return <code>{node.text}</code>;
        case "link":
            if (isQuiet) return createElement("span", null, ...words(node.children, true));
            return (
                <MessageLink href={node.href} words={wordsIn(node.children)}>
                    {createElement("span", null, ...words(node.children, true))}
                </MessageLink>
            );
        case "user":
            return <PersonMention id={node.id} isQuiet={isQuiet} />;
        case "role":
            return <RoleMention id={node.id} />;
        case "room":
            return <RoomMention id={node.id} isQuiet={isQuiet} />;
        case "everyone":
            return <span className={css.mine}>{node.word}</span>;
        case "emoji":
            return <EmojiName name={node.name} />;
    }
}

const wordsIn = (children: readonly Inline[]): string =>
    children
        .map((node) => (typeof node === "string" ? node : "children" in node ? wordsIn(node.children) : ""))
        .join("");
