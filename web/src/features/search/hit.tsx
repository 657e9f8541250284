import type { SearchHit } from "@hubbub/sdk";
import { CircleCheck, UnfoldVertical } from "lucide-react";
import { memo, useState } from "react";
import { Link } from "wouter";
import { useUser } from "@/lib/client.ts";
import { momentOf, timeOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { FileNames } from "@/parts/files/file-names.tsx";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import { excerptOf } from "@/parts/markdown/excerpt.ts";
import { AuthorName } from "@/parts/roles/author-name.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import { IconButton } from "@/ui/button.tsx";
import css from "./hit.module.css";
import { ResultContext } from "./result-context.tsx";
import { keyOf } from "./results.ts";
import { Snippet } from "./snippet-line.tsx";

/** The most characters shown of a post's accepted answer. */
const ANSWER_MAX = 200;

interface HitProps {
    hit: SearchHit;
    /** The result's URL. */
    path: string;
    /** Whether it is shown beside the results now. */
    isShown: boolean;
    /** The results whose context is expanded. Kept outside, because the list unmounts off-screen rows. */
    unfolded: Set<string>;
    onOpen: (hit: SearchHit, event: { preventDefault: () => void }) => void;
}

/** One search result. */
export const Hit = memo(function Hit({ hit, path, isShown, unfolded, onOpen }: HitProps) {
    const { room, seq, ts, by } = hit;
    const name = useUser(by)?.display;
    const [isOpen, open] = useState(() => unfolded.has(keyOf(hit)));
    const found = (
        <Link
            href={path}
            className={css.found}
            data-hit={keyOf(hit)}
            aria-current={isShown ? "true" : undefined}
            onClick={(event: { preventDefault: () => void }) => onOpen(hit, event)}
        >
            <Avatar id={by} name={name ?? ""} size={32} />
            <span className={css.words}>
                <span className={css.head}>
                    <b>
                        <AuthorName id={by} />
                    </b>{" "}
                    <time dateTime={ts} title={momentOf(ts)}>
                        {timeOf(ts)}
                    </time>
                </span>{" "}
                {hit.accepted && <Accepted />}
                <Snippet text={hit.text} found={hit.highlights} />
                <FileNames files={hit.files} />
                {hit.answer && (
                    <span className={css.answer}>
                        <Accepted />
                        <span className={css.text}>
                            <b>
                                <AuthorName id={hit.answer.by} />
                            </b>{" "}
                            <bdi>
                                <EmojiText text={excerptOf(hit.answer.text, ANSWER_MAX, room)} />
                            </bdi>
                        </span>
                    </span>
                )}
            </span>
        </Link>
    );
    return (
        <div className={css.hit} data-open={isOpen || undefined}>
            {isOpen ? (
                <ResultContext room={room} seq={seq}>
                    {found}
                </ResultContext>
            ) : (
                found
            )}
            <IconButton
                className={css.around ?? ""}
                label={text("search.around")}
                icon={<UnfoldVertical size={16} />}
                aria-expanded={isOpen}
                onClick={() => {
                    if (!unfolded.delete(keyOf(hit))) unfolded.add(keyOf(hit));
                    open(!isOpen);
                }}
            />
        </div>
    );
});

function Accepted() {
    return (
        <span className={css.accepted}>
            <CircleCheck size={14} />
            {text("forum.accepted")}{" "}
        </span>
    );
}
