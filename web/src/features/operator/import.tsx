import { asRefusal, discardImport, type ImportUpload, importUpload, readImport, uploadImport } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { Link } from "wouter";
import { client } from "@/lib/client.ts";
import { asSentence, errorMessage } from "@/lib/error-message.ts";
import { numberOf } from "@/lib/format.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { FileInput, type FileProgress } from "@/parts/files/file-input.tsx";
import { sizeOf } from "@/parts/files/size.ts";
import { attempt } from "@/ui/attempt.ts";
import { Panel } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./import.module.css";
import { PreviewForm } from "./import-preview.tsx";

function Outcome({ upload }: { upload: ImportUpload }) {
    const { step, file, progress, community } = upload;
    if (step === "uploading") return <p>{text("import.interrupted", { name: file.name })}</p>;
    if (step === "failed") return <p role="alert">{asSentence(upload.error ?? "")}</p>;
    if (step === "done" && progress && community) {
        const [messages, changed, skipped] = [progress.messages, progress.changed ?? 0, progress.skipped].map(
            numberOf,
        ) as [string, string, string];
        return (
            <>
                <p role="status">{text("import.done", { messages, changed, skipped })}</p>
                {progress.left_out?.map((one) => (
                    <p key={one.why}>
                        {numberOf(one.count)} × {one.why}
                    </p>
                ))}
                <div className={css.buttons}>
                    <Link href={routes.community(community)}>{text("import.open")}</Link>
                    <Link href={routes.communitySettings(community, "people")}>{text("import.next")}</Link>
                </div>
            </>
        );
    }
    return null;
}

function progressOf({ step, file, received, lines, progress, total_bytes }: ImportUpload): FileProgress {
    if (step === "reading") return { words: text("import.reading", { lines: numberOf(lines) }) };
    if (step === "importing")
        return {
            words: text("import.importing", { count: numberOf(progress?.messages ?? 0) }),
            share: (progress?.bytes ?? 0) / (total_bytes || 1),
        };
    return {
        words: text("files.upload.sending", { sent: sizeOf(received), size: sizeOf(file.size) }),
        share: received / (file.size || 1),
    };
}

/** Imports another platform's export: upload, preview, import. The node does the work, and the page polls it. */
export function Import() {
    // Without an upload there is nothing to watch.
    const [isWatching, setWatching] = useState(false);
    const {
        value: upload,
        refusal,
        reload,
        change,
    } = useLoaded("import", () => importUpload(client.api), isWatching ? 1_000 : 0);
    useEffect(() => setWatching(!!upload), [upload]);
    const [isSending, setSending] = useState(false);
    const [errorText, setErrorText] = useState<string>();
    if (upload === undefined) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    const isBusy = isSending || upload?.step === "reading" || upload?.step === "importing";
    const take = async (file: File) => {
        setErrorText(undefined);
        setSending(true);
        try {
            await uploadImport(client.api, file, (now) => change(() => now));
            await readImport(client.api, {});
        } catch (error) {
            setErrorText(errorMessage(asRefusal(error)));
        }
        await reload();
        setSending(false);
    };
    const isOffered = upload?.step === "previewed" || upload?.step === "failed";
    return (
        <div className={css.form}>
            <Panel isForm>
                <FileInput
                    label={text("import.file")}
                    hint={text("import.fileHint")}
                    error={errorText}
                    file={upload?.file}
                    progress={isBusy ? { ...(upload && progressOf(upload)) } : null}
                    onFile={take}
                />
                {upload && !isBusy && <Outcome upload={upload} />}
            </Panel>
            {isOffered && upload.preview && (
                <PreviewForm
                    preview={upload.preview}
                    onImport={(wanted) => readImport(client.api, wanted).then(reload)}
                    onDiscard={() => attempt(discardImport(client.api).then(reload))}
                />
            )}
        </div>
    );
}
