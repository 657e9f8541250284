/** Parses inline Markdown into a tree, in linear time: emphasis, links, code, mentions and emoji. */

import { codeOf, codeSpans } from "./code-spans.ts";
import { after, before, Chain, type Run, runOf } from "./emphasis.ts";
import { settleEscapes } from "./escapes.ts";
import { angleLink, bareLink, destination, emailAt, everyoneAt, type Found } from "./links.ts";
import { END, type Piece } from "./pieces.ts";
import type { Inline } from "./tree.ts";

/** Formatting that is nested deeper than this is ignored. */
const DEPTH_MAX = 12;

const SPECIAL = /[\\`*_~|<@:[\]]|!\[|(?<![a-z0-9])(?:https?:\/\/|mailto:|www\.)/gi;
const MENTION = /<(@&?|#)([0-7][0-9A-HJKMNP-TV-Z]{12})>/y;
const EMOJI = /(?<![\p{L}\p{N}]):([A-Za-z0-9_+-]{1,64}):/uy;
const PUNCTUATION = /[!-/:-@[-`{-~]/;
/** A backslash before underscores is not an escape in the shrug emoticon or in a path such as `pkg\__init__.py`. */
const VERBATIM = /\\_\(ツ\)_\/¯|(?<=[\p{L}\p{N}])\\_+(?=[\p{L}\p{N}])/uy;

interface Opener {
    /** Its index in the pieces. */
    readonly at: number;
    readonly floor: Run | null;
}

export { END };

export interface Pieces {
    readonly pieces: readonly Piece[];
    /** The offset of each piece in the text. A piece ends where the next one starts. */
    readonly starts: readonly number[];
}

export const readInline = (text: string): Inline[] => nested(readPieces(text).pieces);

/** Cuts the whole text into consecutive pieces. */
export const readPieces = (text: string): Pieces => new Words(text).read();

class Words {
    private readonly pieces: Piece[] = [];
    private readonly starts: number[] = [];
    private readonly chain = new Chain();
    private openers: Opener[] = [];
    /** The start of the plain text that has not been added as a piece yet. */
    private from = 0;

    constructor(private readonly text: string) {}

    read(): Pieces {
        const { text } = this;
        const spans = codeSpans(text);
        let span = 0;
        SPECIAL.lastIndex = 0;
        for (let found = SPECIAL.exec(text); found; found = SPECIAL.exec(text)) {
            const at = found.index;
            while ((spans[span]?.from ?? at) < at) span++;
            const code = spans[span];
            let next: number;
            if (code?.from === at) {
                next = this.put(at, code.to, { type: "code", text: codeOf(text, code) });
            } else {
                next = this.special(found[0], at);
            }
            SPECIAL.lastIndex = next;
        }
        this.words(text.length);
        this.chain.join(null);
        if (text.includes("\\")) settleEscapes(text, this.pieces, this.starts);
        return { pieces: this.pieces, starts: this.starts };
    }

    /** Reads the markup at `at`, if there is any, and returns the offset to continue from. */
    private special(mark: string, at: number): number {
        switch (mark) {
            case "\\":
                return this.backslash(at);
            case "`":
                return at + 1;
            case "*":
            case "_":
            case "~":
            case "|":
                return this.run(mark, at);
            case "<":
                return this.mention(at) ?? this.link(at, angleLink(this.text, at)) ?? at + 1;
            case "@":
                return this.at(at);
            case ":":
                return this.emoji(at);
            case "[":
            case "![":
                this.words(at);
                this.openers.push({ at: this.pieces.length, floor: this.chain.last });
                this.add(at, { words: mark });
                this.from = at + mark.length;
                return this.from;
            case "]":
                return this.bracket(at);
            default:
                return this.link(at, bareLink(this.text, at)) ?? at + mark.length;
        }
    }

    private add(at: number, piece: Piece): void {
        this.pieces.push(piece);
        this.starts.push(at);
    }

    /** Adds the plain text up to `end` as a piece. */
    private words(end: number): void {
        if (end > this.from) this.add(this.from, { words: this.text.slice(this.from, end) });
        this.from = end;
    }

    private put(begin: number, end: number, piece: Piece): number {
        this.words(begin);
        this.add(begin, piece);
        this.from = end;
        return end;
    }

    private backslash(at: number): number {
        const { text } = this;
        let end = at;
        while (text[end] === "\\") end++;
        const slashes = end - at;
        const verbatim = matches(VERBATIM, text, at);
        if (verbatim) return at + verbatim[0].length;
        this.put(at, end, { words: text.slice(at, end), slashes });
        // A backslash does not stop a mention from notifying, so it must not hide the mention either.
        const isMention = everyoneAt(text, end) || matches(MENTION, text, end);
        return slashes % 2 && PUNCTUATION.test(text[end] ?? "") && !isMention ? end + 1 : end;
    }

    private run(char: string, at: number): number {
        let end = at + 1;
        while (this.text[end] === char) end++;
        if ((char === "~" || char === "|") && end - at !== 2) return end;
        const run = runOf(this.text.slice(at, end), before(this.text, at), after(this.text, end));
        if (!run.canOpen && !run.canClose) return end;
        this.chain.add(run);
        return this.put(at, end, run);
    }

    private mention(at: number): number | null {
        const found = matches(MENTION, this.text, at);
        if (!found) return null;
        const type = ({ "@": "user", "@&": "role", "#": "room" } as const)[found[1] as "@" | "@&" | "#"];
        return this.put(at, at + found[0].length, { type, id: found[2] as string });
    }

    private at(at: number): number {
        const word = everyoneAt(this.text, at);
        if (word) return this.put(at, at + word.length, { type: "everyone", word });
        const email = emailAt(this.text, this.from, at);
        return email ? (this.link(email.begin, email) as number) : at + 1;
    }

    private emoji(at: number): number {
        const found = matches(EMOJI, this.text, at);
        if (!found) return at + 1;
        return this.put(at, at + found[0].length, { type: "emoji", name: found[1] as string });
    }

    private link(at: number, found: Found | null): number | null {
        if (!found) return null;
        const shown = this.text.slice(at, found.end).replace(/^<|>$/g, "");
        return this.put(at, found.end, { type: "link", href: found.href, children: [shown] });
    }

    private bracket(at: number): number {
        const opener = this.openers.pop();
        const found = opener && destination(this.text, at + 1);
        if (!opener || !found) return at + 1;
        this.words(at);
        if (this.pieces.length === opener.at + 1) this.add(at, { words: found.href });
        this.chain.join(opener.floor);
        // A link cannot contain another link, but it can contain an image.
        if (this.text[this.starts[opener.at] as number] !== "!") this.openers = [];
        this.pieces[opener.at] = { link: found.href };
        this.add(at, END);
        this.from = found.end;
        return found.end;
    }
}

function matches(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
    pattern.lastIndex = at;
    return pattern.exec(text);
}

interface Frame {
    readonly children: Inline[];
    readonly isLink: boolean;
}

/** Builds the tree. Opening and closing pieces are already paired and properly nested. */
function nested(pieces: readonly Piece[]): Inline[] {
    const root: Frame = { children: [], isLink: false };
    const frames: Frame[] = [root];
    const top = () => frames.at(-1) as Frame;
    const words = (text: string) => {
        const { children } = top();
        const last = children.length - 1;
        if (typeof children[last] === "string") children[last] += text;
        else if (text) children.push(text);
    };
    const open = (node: Extract<Inline, { children: Inline[] }>) => {
        const isLink = node.type === "link" || top().isLink;
        if (frames.length > DEPTH_MAX || (node.type === "link" && top().isLink)) {
            frames.push({ children: top().children, isLink });
            return;
        }
        top().children.push(node);
        frames.push({ children: node.children, isLink });
    };
    for (const piece of pieces) {
        if (piece === END) frames.pop();
        else if ("words" in piece) words(piece.words);
        else if ("link" in piece) open({ type: "link", href: piece.link, children: [] });
        else if ("opens" in piece) {
            frames.length -= piece.closes;
            words(piece.char.repeat(piece.left));
            for (const type of piece.opens.toReversed()) open({ type, children: [] });
        } else if (piece.type === "link" && top().isLink) {
            for (const child of piece.children) if (typeof child === "string") words(child);
        } else top().children.push(piece);
    }
    return root.children;
}
