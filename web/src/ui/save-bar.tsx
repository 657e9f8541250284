import { text } from "@/lib/text/text.ts";
import { Button } from "./button.tsx";
import css from "./save-bar.module.css";

interface SaveBarProps {
    isShown: boolean;
    isBusy: boolean;
    onDiscard: () => void;
}

/** A bar at the bottom of a form while it has unsaved changes. */
export function SaveBar({ isShown, isBusy, onDiscard }: SaveBarProps) {
    return (
        <div role="status" className={isShown ? css.bar : css.none}>
            {isShown && (
                <>
                    <p>{text("forms.unsaved")}</p>
                    <Button kind="quiet" onClick={onDiscard}>
                        {text("forms.discard")}
                    </Button>
                    <Button kind="primary" type="submit" busy={isBusy}>
                        {text("common.save")}
                    </Button>
                </>
            )}
        </div>
    );
}
