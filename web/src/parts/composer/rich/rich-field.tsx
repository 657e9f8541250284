import { useLayoutEffect, useRef, useState } from "react";
import { useConnection } from "@/lib/client.ts";
import { loadEmojiNames } from "@/parts/emoji/names.ts";
import markdown from "@/parts/markdown/markdown.module.css";
import { fieldKeys } from "../field-keys.ts";
import type { FieldProps } from "../field-props.ts";
import { knownNames } from "../known-names.ts";
import { FIELD_LENGTH_FACTOR } from "../length.ts";
import scroller from "../text-area.module.css";
import { selectionIn } from "../textarea-field.ts";
import { useSuggestions } from "../use-suggestions.tsx";
import { Editor } from "./editor.ts";
import { LinkForm } from "./link-form.tsx";
import css from "./rich.module.css";

interface RichFieldProps extends FieldProps {
    label: string;
    placeholder?: string;
    onType?: () => void;
    /** Called when the text can only be edited as Markdown. */
    onLeave: () => void;
}

/** The rich text field: a message is edited as it will look. */
export default function RichField({
    writing,
    room,
    area,
    label,
    placeholder = "",
    onType,
    onLeave,
    ...keys
}: RichFieldProps) {
    const { limits } = useConnection();
    const place = useRef<HTMLDivElement>(null);
    const [editor, setEditor] = useState<Editor | null>(null);
    const [isLinking, askLink] = useState(false);
    const suggestions = useSuggestions(writing, room);
    const { field, handover, text, typed, hold } = writing;
    const attributes = {
        role: "textbox",
        "aria-multiline": "true",
        "aria-label": label,
        "aria-placeholder": placeholder || undefined,
        "data-placeholder": text ? "" : placeholder,
        class: `${markdown.markdown} ${css.rich}`,
        ...suggestions.attributes,
    };
    const latest = useRef({ attributes, onType, onLeave, limits, text });
    latest.current = { attributes, onType, onLeave, limits, text };

    useLayoutEffect(() => {
        if (!place.current) return;
        loadEmojiNames();
        const made = new Editor(place.current, {
            text: latest.current.text,
            names: () => knownNames(room),
            lengthMax: () => latest.current.limits.text_chars * FIELD_LENGTH_FACTOR,
            attributes: () => withoutGaps(latest.current.attributes),
            onType: (text) => {
                typed(text);
                latest.current.onType?.();
            },
            onMove: hold,
            onLink: () => askLink(true),
            onSource: () => latest.current.onLeave(),
        });
        field.current = made;
        setEditor(made);
        hold([]);
        // The composer removes its textarea only after this field has mounted.
        const selected = selectionIn(area.current) ?? handover.current;
        if (selected) made.select(selected.from, selected.to);
        return () => {
            handover.current = made.selected();
            hold(null);
            made.view.destroy();
        };
    }, [area, field, handover, room, typed, hold]);

    // ProseMirror owns the element and reads the attributes again on each update.
    useLayoutEffect(() => editor?.view.setProps({}), [editor, JSON.stringify(attributes)]);
    useLayoutEffect(suggestions.look, [text, suggestions.look]);

    return (
        // biome-ignore lint/a11y/noStaticElementInteractions: the field within it has the role
        <div
            className={scroller.scroller}
            onKeyDownCapture={(event) => fieldKeys(writing, suggestions, keys)(event.nativeEvent)}
            onKeyUp={suggestions.look}
            onClick={suggestions.look}
            onBlur={suggestions.close}
        >
            <div ref={place} />
            {suggestions.list}
            {isLinking && editor && <LinkForm view={editor.view} onClose={() => askLink(false)} />}
        </div>
    );
}

const withoutGaps = (attributes: object): Record<string, string> =>
    Object.fromEntries(Object.entries(attributes).filter(([, value]) => value !== undefined));
