import { createElement, type ReactNode, useMemo } from "react";
import { text as say } from "@/lib/text/text.ts";
import { EmojiName } from "@/parts/markdown/emoji-name.tsx";
import { PersonMention, RoleMention, RoomMention } from "@/parts/markdown/mentions.tsx";
import css from "./hit.module.css";
import { type Piece, type Ranges, snippetOf } from "./snippet.ts";

interface SnippetProps {
    text: string;
    found: Ranges;
}

/** An excerpt of a message, with the matches highlighted. */
export function Snippet({ text, found }: SnippetProps) {
    const pieces = useMemo(() => snippetOf(text, found), [text, found]);
    // Never reordered, so they need no keys.
    return createElement("span", { className: css.text, dir: "auto" }, ...pieces.map(draw));
}

function draw({ kind, text, isFound }: Piece): ReactNode {
    const marked = (shown: ReactNode) => (isFound ? <mark>{shown}</mark> : shown);
    const words = marked(text);
    switch (kind) {
        case "words":
            return words;
        case "code":
            return <code>{words}</code>;
        case "spoiler":
            return <span className={css.covered}>{say("search.covered")}</span>;
        case "user":
            return marked(<PersonMention id={text} isQuiet />);
        case "room":
            return marked(<RoomMention id={text} isQuiet />);
        case "role":
            return <RoleMention id={text} />;
        case "emoji":
            return <EmojiName name={text} />;
    }
}
