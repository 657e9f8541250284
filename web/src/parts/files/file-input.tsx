/** The field for one file, which is chosen or dropped. The browser's input lies over it, invisible, for clicks and keys. */

import { FileCheck, Upload, X } from "lucide-react";
import { type DragEvent, type ReactNode, useId, useRef, useState } from "react";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "@/ui/button.tsx";
import field from "@/ui/field.module.css";
import { Progress } from "@/ui/progress.tsx";
import { isAccepted, namesOfTypes } from "./accept.ts";
import css from "./file-input.module.css";
import { sizeOf } from "./size.ts";

export interface FileProgress {
    /** From 0 to 1, if it is known. */
    share?: number | undefined;
    /** What is being done; "Uploading…" by default. */
    words?: string;
}

interface FileInputProps {
    label: string;
    /** Lets a form place the server's error about this field. */
    name?: string;
    hint?: ReactNode;
    error?: string | undefined;
    accept?: string;
    /** The file that is shown as chosen. */
    file?: { name: string; size: number } | null | undefined;
    /** Shown in place of the icon. */
    preview?: ReactNode;
    /** While it is set, no other file is taken. */
    progress?: FileProgress | null | undefined;
    onFile: (file: File) => void;
    /** Adds a button that removes the file. */
    onRemove?: (() => void) | undefined;
}

export function FileInput(props: FileInputProps) {
    const { label, name, hint, accept, file, preview, progress, onFile, onRemove } = props;
    const id = useId();
    const input = useRef<HTMLInputElement>(null);
    const [isOver, setOver] = useState(false);
    const [refused, setRefused] = useState("");
    const error = refused || props.error;
    const take = (given: File | undefined) => {
        if (!given || progress) return;
        const fits = isAccepted(given, accept);
        setRefused(fits ? "" : text("fileInput.wrongType", { name: given.name, types: namesOfTypes(accept) }));
        if (fits) onFile(given);
    };
    const onDrag = (event: DragEvent) => {
        event.preventDefault();
        setOver(event.type === "dragover" && !progress);
        if (event.type === "drop") take(event.dataTransfer?.files[0]);
    };
    const remove = () => {
        setRefused("");
        input.current?.focus();
        onRemove?.();
    };
    const doing = progress && (progress.words ?? text("files.state.uploading"));
    const offer = file ? text("fileInput.replace", { size: sizeOf(file.size) }) : text("fileInput.drop");
    return (
        <div className={field.field}>
            <label htmlFor={id}>{label}</label>
            <div className={css.zone} data-over={isOver || undefined} data-filled={!!file || undefined}>
                <input
                    ref={input}
                    id={id}
                    type="file"
                    name={name}
                    accept={accept}
                    title=""
                    // A disabled input would lose the focus, and leave a dropped file to the browser, which opens it.
                    aria-disabled={!!progress || undefined}
                    aria-invalid={!!error || undefined}
                    aria-describedby={`${id}-state ${id}-note`}
                    onClick={(event) => progress && event.preventDefault()}
                    onChange={({ currentTarget }) => {
                        take(currentTarget.files?.[0]);
                        currentTarget.value = "";
                    }}
                    onDragOver={onDrag}
                    onDragLeave={onDrag}
                    onDrop={onDrag}
                />
                {preview || <span className={css.icon}>{file ? <FileCheck size={22} /> : <Upload size={22} />}</span>}
                <div id={`${id}-state`} className={css.words}>
                    <bdi>{file?.name ?? text("fileInput.choose")}</bdi>
                    <small data-drop={(!file && !doing) || undefined}>{doing || offer}</small>
                    {doing && <Progress label={doing} share={progress.share} />}
                </div>
                {onRemove && !progress && (
                    <IconButton
                        label={text("files.remove", { name: file?.name ?? label })}
                        icon={<X size={18} />}
                        onClick={remove}
                    />
                )}
            </div>
            <p
                key={error}
                id={`${id}-note`}
                className={error ? field.error : field.hint}
                role={error ? "alert" : undefined}
            >
                {error || hint}
            </p>
        </div>
    );
}
