import { createPost, newKey, Refusal, type Room } from "@hubbub/sdk";
import { useLayoutEffect, useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { goUp } from "@/lib/back-navigation.ts";
import { client, useValue } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { DraftEditor } from "@/parts/composer/draft-editor.tsx";
import { lookUpNames, toMessage } from "@/parts/composer/look-up.ts";
import { draftFiles, finishedFiles, forget } from "@/parts/files/uploads.ts";
import { TagChoices } from "@/parts/lists/tag-choices.tsx";
import { Button } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import css from "./new-post.module.css";
import { SimilarPosts } from "./similar-posts.tsx";

/** The page on which a post is written. All of it is kept as a draft, so one can look at a similar post and come back. */
export function NewPost({ forum }: { forum: Room }) {
    const [key] = useState(() => newKey(client.serverNow()));
    const [titleDraft, tagsDraft] = [`${forum.id}/title`, `${forum.id}/tags`];
    const title = useValue(client.drafts.of(titleDraft));
    // Tags are stored one per line.
    const tags = useValue(client.drafts.of(tagsDraft))
        .split("\n")
        .filter((tag) => forum.tags?.includes(tag));
    const form = useForm({
        check: () => (forum.require_tag && !tags.length ? { form: text("forum.needsTag") } : {}),
        run: async ({ title = "", text: written = "" }) => {
            const files = await finishedFiles(forum.id);
            if (!files) throw new Refusal({ code: "file_not_ready", message: text("files.unfinished") });
            await lookUpNames(written, forum.id);
            const made = await createPost(client.api, forum.id, key, {
                title: title.trim(),
                text: toMessage(written, forum.id),
                tags,
                files: files.map(({ id }) => id),
            });
            forget(draftFiles(forum.id));
            for (const draft of [forum.id, titleDraft, tagsDraft]) client.drafts.set(draft, "");
            // The writer may have left while the files were uploading.
            if (form.props.ref.current) navigate(routes.thread(forum.id, made.room), { replace: true });
        },
    });
    const focus = (field: string) => form.props.ref.current?.querySelector<HTMLElement>(field)?.focus();
    useLayoutEffect(() => focus("input"), []);
    const close = () => goUp(routes.room(forum.id));
    return (
        <form
            {...form.props}
            className={css.form}
            aria-label={text("forum.newPost")}
            onKeyDown={(event) => {
                const isCovered = (event.target as Element).closest("dialog, [popover]");
                if (event.key === "Escape" && !event.defaultPrevented && !isCovered) close();
            }}
        >
            <header>
                <h1>{text("forum.newPost")}</h1>
                {forum.topic && <p dir="auto">{forum.topic}</p>}
            </header>
            <div>
                <Field
                    name="title"
                    label={text("forum.title")}
                    placeholder={text("forum.titleHint")}
                    error={form.errors.title}
                    value={title}
                    onInput={(event) => client.drafts.set(titleDraft, event.currentTarget.value)}
                    onKeyDown={(event) => {
                        if (event.key !== "Enter" || event.nativeEvent.isComposing) return;
                        event.preventDefault();
                        focus("textarea, [contenteditable=true]");
                    }}
                    maxLength={100}
                    autoComplete="off"
                    enterKeyHint="next"
                    required
                />
                <SimilarPosts forum={forum.id} title={title.trim()} />
            </div>
            <DraftEditor room={forum.id} name="text" label={text("forum.text")} error={form.errors.text} />
            {!!forum.tags?.length && (
                <div className={css.tags}>
                    <b aria-hidden="true">{text("forum.tags")}</b>
                    <TagChoices
                        label={text("forum.tags")}
                        tags={forum.tags}
                        chosen={tags}
                        onChange={(chosen) => client.drafts.set(tagsDraft, chosen.join("\n"))}
                    />
                </div>
            )}
            <FormNote form={form} />
            <footer>
                <p>{text("forum.draftKept")}</p>
                <Button onClick={close}>{text("common.close")}</Button>
                <Button kind="primary" type="submit" busy={form.isBusy}>
                    {text("forum.post")}
                </Button>
            </footer>
        </form>
    );
}
