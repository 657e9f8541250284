import { useMemo, useRef } from "react";
import type { FieldProps } from "./field-props.ts";
import { knownNames } from "./known-names.ts";
import { MarkdownTools } from "./markdown-tools.tsx";
import { namesIn } from "./names.ts";
import { TextArea } from "./text-area.tsx";
import { useRich } from "./use-rich.ts";

/** The Markdown or rich text field, whichever the person prefers, outside the composer. */
export function EditorField({ label, ...props }: Omit<FieldProps, "area"> & { label: string }) {
    const { writing, room } = props;
    const area = useRef<HTMLTextAreaElement>(null);
    const named = useMemo(() => namesIn(writing.text, knownNames(room)), [room, writing.text]);
    const [RichField, leaveRich] = useRich(writing, room);
    if (RichField) return <RichField {...props} area={area} label={label} onLeave={leaveRich} />;
    return (
        <TextArea area={area} defaultValue={writing.text} aria-label={label}>
            <MarkdownTools {...props} area={area} named={named} />
        </TextArea>
    );
}
