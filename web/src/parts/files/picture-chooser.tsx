import { type ReactNode, useRef, useState } from "react";
import { text } from "@/lib/text/text.ts";
import { Button } from "@/ui/button.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { uploadErrorMessage, uploadFile } from "./transport.ts";

export const PICTURE_TYPES = "image/png,image/jpeg,image/gif,image/webp";

interface PictureChooserProps {
    /** The avatar as it is now. */
    avatar: ReactNode;
    hasPicture: boolean;
    /** Saves the id of an uploaded picture, or the empty text for none. */
    save: (file: string) => Promise<unknown>;
}

/** Sets or removes the avatar of a person or a community. */
export function PictureChooser({ avatar, hasPicture, save }: PictureChooserProps) {
    const input = useRef<HTMLInputElement>(null);
    const [isBusy, setBusy] = useState(false);
    const [problem, setProblem] = useState("");
    const choose = async (file?: File) => {
        setBusy(true);
        setProblem("");
        try {
            await save(file ? (await uploadFile(file)).id : "");
        } catch (error) {
            setProblem(uploadErrorMessage(error));
        }
        setBusy(false);
    };
    return (
        <Panel>
            <Row
                icon={avatar}
                title={text("avatar.title")}
                hint={problem ? <b role="alert">{problem}</b> : text("avatar.hint")}
            >
                <input
                    ref={input}
                    type="file"
                    accept={PICTURE_TYPES}
                    hidden
                    onChange={({ currentTarget }) => {
                        const file = currentTarget.files?.[0];
                        if (file)
                            void choose(file).then(() => {
                                currentTarget.value = "";
                            });
                    }}
                />
                <Button busy={isBusy} onClick={() => input.current?.click()}>
                    {text("avatar.choose")}
                </Button>
                {hasPicture && (
                    <Button kind="quiet" disabled={isBusy} onClick={() => void choose()}>
                        {text("avatar.remove")}
                    </Button>
                )}
            </Row>
        </Panel>
    );
}
