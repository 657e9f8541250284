import { type ReactNode, useEffect, useState } from "react";
import { text } from "@/lib/text/text.ts";
import { CropDialog } from "@/parts/crop/crop-dialog.tsx";
import { PICTURE_TYPES } from "./accept.ts";
import { FileInput } from "./file-input.tsx";
import { uploadErrorMessage, uploadFile } from "./transport.ts";

interface PictureChooserProps {
    /** The avatar as it is now. */
    avatar: ReactNode;
    hasPicture: boolean;
    /** Saves the id of an uploaded picture, or the empty text for none. */
    save: (file: string) => Promise<unknown>;
}

/** Sets or removes the avatar of a person or a community. */
export function PictureChooser({ avatar, hasPicture, save }: PictureChooserProps) {
    const [problem, setProblem] = useState("");
    const [chosen, setChosen] = useState<{ file: File; picture: HTMLImageElement } | null>(null);
    useEffect(() => (chosen ? () => URL.revokeObjectURL(chosen.picture.src) : undefined), [chosen]);
    const choose = (file: File) => {
        setProblem("");
        const picture = new Image();
        picture.onload = () => setChosen({ file, picture });
        picture.onerror = () => {
            URL.revokeObjectURL(picture.src);
            setProblem(text("avatar.unreadable"));
        };
        picture.src = URL.createObjectURL(file);
    };
    const remove = async () => {
        setProblem("");
        try {
            await save("");
        } catch (error) {
            setProblem(uploadErrorMessage(error));
        }
    };
    return (
        <>
            <FileInput
                label={text("avatar.title")}
                hint={text("avatar.hint")}
                error={problem}
                accept={PICTURE_TYPES}
                preview={avatar}
                onFile={choose}
                onRemove={hasPicture ? remove : undefined}
            />
            {chosen && (
                <CropDialog
                    {...chosen}
                    save={async (file, options) => save((await uploadFile(file, options)).id)}
                    onClose={() => setChosen(null)}
                />
            )}
        </>
    );
}
