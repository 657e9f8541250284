import { useValue } from "@/lib/client.ts";
import { load, save } from "@/lib/storage.ts";
import { createStore } from "@/lib/store.ts";
import { text } from "@/lib/text/text.ts";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { Toolbar } from "./toolbar.tsx";
import css from "./tools.module.css";
import type { Writing } from "./use-writing.ts";

const preview = createStore(load("composer", { preview: false }).preview);

function togglePreview(): void {
    preview.set(!preview.get());
    save("composer", { preview: preview.get() });
}

/** The toolbar, and the preview of `source` if that is switched on. */
export function Formatting({ writing, source, isUnfolded }: { writing: Writing; source: string; isUnfolded: boolean }) {
    const isPreviewed = useValue(preview);
    return (
        <>
            <Toolbar
                field={writing.field}
                held={writing.held}
                isUnfolded={isUnfolded}
                isPreviewed={isPreviewed}
                onPreview={togglePreview}
            />
            {isPreviewed && (
                <div className={css.preview}>
                    {source.trim() ? <Markdown text={source} /> : <p>{text("composer.previewEmpty")}</p>}
                </div>
            )}
        </>
    );
}
