/** The files of a message that is being written, and the messages that wait for their files. */

import type { RoomId } from "@hubbub/sdk";
import { File, Pencil, RotateCw, X } from "lucide-react";
import { useState } from "react";
import { createPortal } from "react-dom";
import { useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { TextArea } from "@/ui/field.tsx";
import { Progress } from "@/ui/progress.tsx";
import { sizeOf } from "./size.ts";
import css from "./uploads.module.css";
import { describe, remove, retry, type Upload, uploads } from "./uploads.ts";

const DESCRIPTION_CHARS_MAX = 1_500;

export default function UploadList({ room }: { room: RoomId }) {
    const all = useValue(uploads).filter((upload) => upload.room === room);
    return [...new Set(all.map(({ message }) => message))].map((message) => {
        const files = all.filter((upload) => upload.message === message);
        return (
            <div key={files[0]?.key} className={css.group} data-waiting={!!message || undefined}>
                {message && (
                    <p className={css.waiting}>
                        <b>{text("files.waiting")}</b> <bdi>{message.text}</bdi>
                    </p>
                )}
                <ul aria-label={text("files.list")}>
                    {files.map((upload) => (
                        <Item key={upload.key} upload={upload} />
                    ))}
                </ul>
            </div>
        );
    });
}

function noteOf({ state, sent, file, stored, problem, description }: Upload): string {
    if (state === "failed") return problem ?? "";
    if (state === "queued" || state === "offline") return text(`files.upload.${state}`);
    if (stored && stored.state !== "ready") return text(`files.state.${stored.state}`);
    if (state === "done") return description || sizeOf(file.size);
    return sent < file.size
        ? text("files.upload.sending", { sent: sizeOf(sent), size: sizeOf(file.size) })
        : text("files.state.checking");
}

function Item({ upload }: { upload: Upload }) {
    const { key, file, preview, state, sent, message } = upload;
    const { name } = file;
    const [isDescribing, setDescribing] = useState(false);
    return (
        <li className={css.item} data-state={state}>
            {preview && state !== "failed" ? <img src={preview} alt="" /> : <File size={24} />}
            <div>
                <bdi>{name}</bdi>
                <small role={state === "failed" ? "alert" : undefined}>{noteOf(upload)}</small>
                {state !== "done" && state !== "failed" && <Progress label={name} share={sent / (file.size || 1)} />}
            </div>
            {state === "failed" && (
                <IconButton
                    label={text("files.retry", { name })}
                    icon={<RotateCw size={16} />}
                    onClick={() => retry(key)}
                />
            )}
            {state !== "failed" && !message && (
                <IconButton
                    label={text("files.describe", { name })}
                    icon={<Pencil size={16} />}
                    onClick={() => setDescribing(true)}
                />
            )}
            <IconButton label={text("files.remove", { name })} icon={<X size={16} />} onClick={() => remove(key)} />
            {isDescribing &&
                createPortal(<Describe upload={upload} onClose={() => setDescribing(false)} />, document.body)}
        </li>
    );
}

function Describe({ upload: { key, file, preview, description }, onClose }: { upload: Upload; onClose: () => void }) {
    return (
        <Confirm
            title={text("files.describe", { name: file.name })}
            action={text("common.save")}
            size="medium"
            run={async (values) => describe(key, values.description ?? "")}
            onClose={onClose}
        >
            {preview && <img className={css.large} src={preview} alt="" />}
            <TextArea
                name="description"
                label={text("files.description")}
                hint={text("files.descriptionHint")}
                defaultValue={description}
                maxLength={DESCRIPTION_CHARS_MAX}
                rows={3}
                autoFocus
            />
        </Confirm>
    );
}
