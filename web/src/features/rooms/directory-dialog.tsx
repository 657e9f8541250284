import { useState } from "react";
import { text } from "@/lib/text/text.ts";
import { Button } from "@/ui/button.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Field } from "@/ui/field.tsx";
import { Empty, Failed, Loading } from "@/ui/states.tsx";
import css from "./open-communities.module.css";
import { OpenCommunities } from "./open-communities.tsx";
import { useOpenCommunities } from "./use-open-communities.ts";

/** Browses and searches the communities that anyone may join. */
export default function DirectoryDialog({ onClose }: { onClose: () => void }) {
    const [typed, setTyped] = useState("");
    const query = typed.trim();
    const { items, next, refusal, isLoading, more } = useOpenCommunities(query);
    return (
        <Dialog title={text("directory.title")} onClose={onClose}>
            <Field
                label={text("directory.find")}
                type="search"
                autoComplete="off"
                maxLength={100}
                value={typed}
                onInput={(event) => setTyped(event.currentTarget.value)}
            />
            <div className={css.results} aria-busy={isLoading}>
                {items.length > 0 && <OpenCommunities items={items} onEnter={onClose} />}
                {refusal && !isLoading ? (
                    <Failed refusal={refusal} onRetry={more} />
                ) : !items.length ? (
                    isLoading ? (
                        <Loading />
                    ) : (
                        <Empty title={text(query ? "directory.noMatch" : "directory.empty", { query })} />
                    )
                ) : (
                    next && (
                        <Button busy={isLoading} onClick={more}>
                            {text("directory.more")}
                        </Button>
                    )
                )}
            </div>
        </Dialog>
    );
}
