/** The three ways to add files to a message: choosing, pasting and dropping. */

import type { RoomId } from "@hubbub/sdk";
import { Paperclip } from "lucide-react";
import { lazy, useEffect, useRef, useState } from "react";
import { createPortal } from "react-dom";
import { useValue } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { Boundary } from "@/ui/boundary.tsx";
import { IconButton } from "@/ui/button.tsx";
import css from "./uploads.module.css";
import { addFiles, uploads } from "./uploads.ts";

const UploadList = lazy(() => import("./upload-list.tsx"));

/** The files that are being added in a room, if there are any. */
export function Uploads({ room }: { room: RoomId }) {
    const hasAny = useValue(uploads).some((upload) => upload.room === room);
    return (
        hasAny && (
            <Boundary instead={null}>
                <UploadList room={room} />
            </Boundary>
        )
    );
}

/** The button that chooses files. Those pasted or dropped in the form or the pane around it are added too. */
export function AddFiles({ room }: { room: RoomId }) {
    const input = useRef<HTMLInputElement>(null);
    const [dropArea, setDropArea] = useState<DOMRect | null>(null);
    const mayAttach = usePermissions({ room })("attach");

    // Without the permission, the server's refusal explains why nothing is added.
    useEffect(() => {
        const pane =
            input.current?.closest<HTMLElement>("dialog, form") ??
            input.current?.closest("[data-composer]")?.parentElement;
        if (!pane) return;
        const stop = new AbortController();
        const options = { signal: stop.signal, capture: true };
        const take = (event: Event, files: FileList) => {
            event.preventDefault();
            event.stopPropagation();
            addFiles(room, files);
        };
        const onPaste = (event: ClipboardEvent) => {
            const data = event.clipboardData;
            // Office programs add a picture of the text that is copied.
            const isText = data?.types.includes("text/html") && data.getData("text/plain").trim();
            if (data?.files.length && !isText) take(event, data.files);
        };
        const onDragOver = (event: DragEvent) => {
            if (!event.dataTransfer?.types.includes("Files")) return;
            event.preventDefault();
            setDropArea((area) => area ?? pane.getBoundingClientRect());
        };
        const onDrop = (event: DragEvent) => {
            setDropArea(null);
            if (event.dataTransfer?.files.length) take(event, event.dataTransfer.files);
        };
        pane.addEventListener("paste", onPaste, options);
        pane.addEventListener("dragover", onDragOver, options);
        pane.addEventListener("drop", onDrop, options);
        pane.addEventListener(
            "dragleave",
            (event) => !pane.contains(event.relatedTarget as Node) && setDropArea(null),
            options,
        );
        return () => stop.abort();
    }, [room]);

    return (
        <>
            <input
                ref={input}
                type="file"
                multiple
                hidden
                onChange={({ currentTarget }) => {
                    addFiles(room, [...(currentTarget.files ?? [])]);
                    currentTarget.value = "";
                }}
            />
            {mayAttach && (
                <IconButton
                    label={text("files.attach")}
                    icon={<Paperclip size={18} />}
                    onClick={() => input.current?.click()}
                />
            )}
            {dropArea &&
                createPortal(
                    <div
                        className={css.drop}
                        style={{
                            top: dropArea.top,
                            left: dropArea.left,
                            width: dropArea.width,
                            height: dropArea.height,
                        }}
                    >
                        {text("files.drop")}
                    </div>,
                    input.current?.closest("dialog") ?? document.body,
                )}
        </>
    );
}
