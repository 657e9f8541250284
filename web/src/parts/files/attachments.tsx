import type { Attachment, RoomId } from "@hubbub/sdk";
import { lazy } from "react";
import { Boundary } from "@/ui/boundary.tsx";
import css from "./attachments.module.css";
import { kindOf } from "./kind.ts";

const FileView = lazy(() => import("./file-view.tsx"));

/** The files of a message, pictures first. Each box has its final size before anything in it has loaded, so nothing jumps. */
export function Attachments({ room, files }: { room: RoomId; files: readonly Attachment[] }) {
    return (
        <ul className={css.files}>
            {files
                .toSorted((one, other) => +!one.width - +!other.width)
                .map((file) => (
                    <li
                        key={file.id}
                        data-kind={kindOf(file)}
                        style={{ "--w": file.width, "--h": file.height } as object}
                    >
                        <Boundary instead={file.name}>
                            <FileView room={room} file={file} />
                        </Boundary>
                    </li>
                ))}
        </ul>
    );
}
