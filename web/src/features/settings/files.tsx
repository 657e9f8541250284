import { deleteFile, listMyFiles, type StoredFile } from "@hubbub/sdk";
import { Trash2 } from "lucide-react";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { shortDateOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { usePaged } from "@/lib/use-paged.ts";
import { sizeOf } from "@/parts/files/size.ts";
import { Usage } from "@/parts/files/usage.tsx";
import { attempt } from "@/ui/attempt.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";

/** The files that the person has uploaded. */
export function Files() {
    const { value, refusal, reload, more, change } = usePaged("files", (cursor) => listMyFiles(client.api, cursor));
    const [doomed, setDoomed] = useState<StoredFile | null>(null);
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    const remove = async ({ id }: StoredFile) => {
        await deleteFile(client.api, id);
        change((page) => ({ ...page, items: page.items.filter((file) => file.id !== id) }));
    };
    return (
        <>
            <Usage key={value.items.length} />
            <Panel>
                {value.items.map((file) => (
                    <Row
                        key={file.id}
                        title={<bdi>{file.name}</bdi>}
                        hint={`${sizeOf(file.size)} · ${shortDateOf(file.created_at)}`}
                    >
                        <IconButton
                            label={text("files.delete", { name: file.name })}
                            icon={<Trash2 size={16} />}
                            onClick={() => setDoomed(file)}
                        />
                    </Row>
                ))}
                {!value.items.length && <Row title="" hint={text("files.none")} />}
                {value.next && (
                    <Row title="">
                        <Button onClick={() => attempt(more())}>{text("files.more")}</Button>
                    </Row>
                )}
            </Panel>
            {doomed && (
                <Confirm
                    title={text("files.delete", { name: doomed.name })}
                    action={text("files.deleteAction")}
                    isDanger
                    run={() => remove(doomed)}
                    onClose={() => setDoomed(null)}
                >
                    <p>{text("files.deleteHint")}</p>
                </Confirm>
            )}
        </>
    );
}
