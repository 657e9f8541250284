import type { Attachment } from "@hubbub/sdk";
import { Paperclip } from "lucide-react";
import css from "./uploads.module.css";

/** The names of a message's files, where there is no room to show them. */
export function FileNames({ files = [] }: { files?: readonly Attachment[] | undefined }) {
    return files.map(({ id, name }) => (
        <span key={id} className={css.named}>
            <Paperclip size={13} /> <bdi>{name}</bdi>
        </span>
    ));
}
