import { baseKeymap, chainCommands } from "prosemirror-commands";
import { history, redo, undo } from "prosemirror-history";
import { undoInputRule } from "prosemirror-inputrules";
import { keymap } from "prosemirror-keymap";
import type { Node } from "prosemirror-model";
import { liftListItem, sinkListItem } from "prosemirror-schema-list";
import { EditorState, Plugin, Selection, TextSelection } from "prosemirror-state";
import { EditorView } from "prosemirror-view";
import type { Key } from "@/lib/text/text.ts";
import { readInline } from "@/parts/markdown/inline.ts";
import type { Format } from "../formats.ts";
import { type Names, toSource } from "../names.ts";
import type { Field, Selected } from "../use-writing.ts";
import { autolinkDecorations } from "./autolink-decorations.ts";
import { clipboard } from "./clipboard.ts";
import { becomePlain, breakLine, FORMATTING, heldIn, isFence, leaveBlock, plainText, selectWords } from "./commands.ts";
import { documentOf, textOf } from "./documents.ts";
import { typedMarkdown } from "./input-rules.ts";
import { nodeViews } from "./node-views.tsx";
import { positionInDocument, positionInText } from "./positions.ts";
import { inlineOf } from "./read.ts";
import { schema } from "./schema.ts";

/** The maximum nesting depth of quotes and lists. */
const DEPTH_MAX = 8;

interface EditorOptions {
    text: string;
    names: () => Names;
    /** The length at which input is truncated. */
    lengthMax: () => number;
    attributes: () => Record<string, string>;
    onType: (text: string) => void;
    onMove: (held: Key[]) => void;
    /** Called to create or edit the link at the selection. */
    onLink: () => void;
    /** Called when the field is given text that rich text cannot represent. */
    onSource: () => void;
}

/** The rich text editor. Its interface reads and writes Markdown. */
export class Editor implements Field {
    readonly view: EditorView;
    /** The last text that was set. It is returned verbatim until the document is edited. */
    private given: { text: string; doc: Node };
    private readonly plugins: readonly Plugin[];

    constructor(
        place: HTMLElement,
        private readonly options: EditorOptions,
    ) {
        const { names, text, lengthMax } = options;
        this.plugins = [
            typedMarkdown(),
            keymap({
                // For on-screen keyboards, whose Enter bypasses the other key handlers.
                Enter: breakLine,
                "Shift-Enter": breakLine,
                Backspace: chainCommands(undoInputRule, becomePlain),
                Tab: sinkListItem(schema.nodes.item),
                "Shift-Tab": liftListItem(schema.nodes.item),
                ArrowUp: leaveBlock(-1),
                ArrowDown: leaveBlock(1),
                "Mod-a": selectWords,
                "Mod-z": undo,
                "Mod-y": redo,
                "Shift-Mod-z": redo,
            }),
            keymap(baseKeymap),
            history(),
            autolinkDecorations(names),
            clipboard({
                write: (doc) => this.write(doc),
                toSource: (words) => toSource(words, names()),
                left: () => lengthMax() - this.view.state.doc.content.size,
            }),
            new Plugin({ filterTransaction: (tr) => !tr.docChanged || depthOf(tr.doc) <= DEPTH_MAX }),
        ];
        this.given = { text, doc: documentOf(text, names()) ?? schema.node("doc", null, [schema.node("paragraph")]) };
        this.view = new EditorView(place, {
            state: this.stateOf(this.given.doc),
            nodeViews,
            attributes: options.attributes,
            dispatchTransaction: (tr) => {
                this.view.updateState(this.view.state.apply(tr));
                if (tr.docChanged) options.onType(this.text());
                options.onMove(heldIn(this.view.state));
            },
        });
    }

    private stateOf = (doc: Node): EditorState =>
        EditorState.create({ doc, plugins: [...this.plugins], selection: Selection.atEnd(doc) });

    private write = (doc: Node): string => textOf(doc, this.options.names());

    text(): string {
        const { doc } = this.view.state;
        return doc.eq(this.given.doc) ? this.given.text : this.write(doc);
    }

    /** The selection as offsets in the Markdown; null without the focus. */
    selected(): Selected | null {
        const { doc, selection } = this.view.state;
        if (!this.view.hasFocus()) return null;
        const [from, to] = [selection.from, selection.to].map((at) => positionInText(doc, this.text(), at, this.write));
        return { from: from ?? 0, to: to ?? 0 };
    }

    get element(): HTMLElement {
        return this.view.dom;
    }

    focus(): void {
        this.view.focus();
    }

    select(from: number, to: number): void {
        const { doc, tr } = this.view.state;
        const names = this.options.names();
        const [anchor = 0, head] = [from, to].map((at) =>
            positionInDocument(doc, this.text(), at, (text) => toSource(text, names)),
        );
        this.view.dispatch(tr.setSelection(TextSelection.between(doc.resolve(anchor), doc.resolve(head ?? anchor))));
        this.view.focus();
    }

    caret(): { text: string; at: number } | null {
        const { $from, empty } = this.view.state.selection;
        if (
            !empty ||
            !this.view.hasFocus() ||
            this.isInCode() ||
            $from.marks().some(({ type }) => type.name === "code")
        )
            return null;
        return { text: plainText($from.parent), at: $from.parentOffset };
    }

    hasSelection = (): boolean => !this.view.state.selection.empty;
    isInCode = (): boolean =>
        this.view.state.selection.$from.parent.type.spec.code === true || isFence(this.view.state);
    isComposing = (): boolean => this.view.composing;

    replace(from: number, to: number, words: string): void {
        const { tr, selection, storedMarks } = this.view.state;
        const start = selection.$from.start();
        const marks = storedMarks ?? selection.$from.marks();
        const content = inlineOf(readInline(toSource(words, this.options.names())), marks);
        this.view.dispatch(tr.replaceWith(start + from, start + to, content).scrollIntoView());
        this.view.focus();
    }

    insert(words: string): void {
        this.view.dispatch(this.view.state.tr.insertText(words).scrollIntoView());
        this.view.focus();
    }

    type(words: string): void {
        const { view } = this;
        for (const letter of words) {
            const { from, to } = view.state.selection;
            const plain = () => view.state.tr.insertText(letter).scrollIntoView();
            const isHandled = view.someProp("handleTextInput", (handle) => handle(view, from, to, letter, plain));
            if (!isHandled) view.dispatch(plain());
        }
    }

    format({ name }: Format): void {
        this.view.focus();
        if (name === "composer.link") this.options.onLink();
        else FORMATTING[name]?.(this.view.state, this.view.dispatch, this.view);
    }

    breakLine(): void {
        breakLine(this.view.state, this.view.dispatch, this.view);
    }

    put(text: string): void {
        const doc = documentOf(text, this.options.names());
        if (!doc) {
            this.options.onSource();
            return;
        }
        this.given = { text, doc };
        this.view.updateState(this.stateOf(doc));
        this.options.onMove([]);
    }
}

function depthOf(node: Node): number {
    let depth = 0;
    node.forEach((child) => {
        depth = Math.max(depth, depthOf(child));
    });
    return depth + Number(node.type.name === "quote" || node.type.name === "list");
}
