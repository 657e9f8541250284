import type { UploadOptions } from "@hubbub/sdk";
import { useEffect, useState } from "react";
import { text } from "@/lib/text/text.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Progress } from "@/ui/progress.tsx";
import { Switch } from "@/ui/switch.tsx";
import { type Crop, centred } from "./crop.ts";
import { Cropper } from "./cropper.tsx";

/** The side of the saved picture, in pixels: ample for the largest avatar on a dense screen. */
const SIDE_MAX = 512;
const MAY_BE_ANIMATED = ["image/gif", "image/webp"];

interface CropDialogProps {
    file: File;
    /** The file, decoded. */
    picture: HTMLImageElement;
    save: (file: File, options: Pick<UploadOptions, "signal" | "onProgress">) => Promise<unknown>;
    onClose: () => void;
}

/** Crops a picture in the browser, so that what is cut off is never uploaded. */
export function CropDialog({ file, picture, save, onClose }: CropDialogProps) {
    const [crop, setCrop] = useState(() => centred(picture));
    const [isWhole, setWhole] = useState(false);
    const [share, setShare] = useState<number | null>(null);
    const [closed] = useState(() => new AbortController());
    useEffect(() => () => closed.abort(), [closed]);
    const run = async () => {
        const result = isWhole ? file : await cutOut(picture, crop, file.name);
        const onProgress = (bytes: number) => setShare(bytes / result.size);
        await save(result, { signal: closed.signal, onProgress }).finally(() => setShare(null));
    };
    return (
        <Confirm title={text("avatar.crop")} action={text("avatar.use")} size="medium" run={run} onClose={onClose}>
            <Cropper
                picture={picture}
                crop={crop}
                onChange={(change) => {
                    setWhole(false);
                    setCrop(change);
                }}
            />
            {MAY_BE_ANIMATED.includes(file.type) && (
                <Switch
                    label={text("avatar.whole")}
                    hint={text("avatar.wholeHint")}
                    checked={isWhole}
                    onChange={(event) => {
                        setWhole(event.currentTarget.checked);
                        setCrop(centred(picture));
                    }}
                />
            )}
            {share !== null && <Progress label={text("files.state.uploading")} share={share} />}
        </Confirm>
    );
}

async function cutOut(picture: HTMLImageElement, { left, top, side }: Crop, name: string): Promise<File> {
    const size = Math.min(SIDE_MAX, Math.ceil(side));
    const canvas = new OffscreenCanvas(size, size);
    const context = canvas.getContext("2d");
    if (!context) throw new Error("the browser has no canvas to crop with");
    context.imageSmoothingQuality = "high";
    context.drawImage(picture, left, top, side, side, 0, 0, size, size);
    const png = await canvas.convertToBlob();
    return new File([png], name.replace(/(\.\w+)?$/, ".png"), { type: png.type });
}
