/** A message's syntax tree. `T` is the type of inline content, which is `Inline[]` for rendering. */

export type Inline =
    /** Literal text, including line breaks. */
    | string
    | { type: "strong" | "emphasis" | "strike" | "spoiler"; children: Inline[] }
    | { type: "code"; text: string }
    | { type: "link"; href: string; children: Inline[] }
    | { type: "user" | "role" | "room"; id: string }
    | { type: "everyone"; word: string }
    /** `:wave:`. An unknown name is rendered as text. */
    | { type: "emoji"; name: string };

export type Align = "start" | "center" | "end" | null;

export interface Item<T> {
    /** Null unless the item is a task. */
    checked: boolean | null;
    blocks: Block<T>[];
}

export type Block<T = Inline[]> =
    | { type: "paragraph"; children: T }
    | { type: "heading"; level: number; children: T }
    | { type: "code"; language: string; text: string }
    | { type: "quote"; blocks: Block<T>[] }
    /** `start` is the first number, or null for a list with bullets. */
    | { type: "list"; start: number | null; items: Item<T>[] }
    /** The first row is the head. */
    | { type: "table"; align: Align[]; rows: T[][] }
    | { type: "rule" };
