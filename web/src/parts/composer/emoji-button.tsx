import { Smile } from "lucide-react";
import { lazy, memo, Suspense, useState } from "react";
import { createPortal } from "react-dom";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "@/ui/button.tsx";
import { Floating } from "@/ui/floating.tsx";
import { Loading } from "@/ui/states.tsx";
import type { Writing } from "./use-writing.ts";

const EmojiPicker = lazy(() => import("@/parts/emoji/emoji-picker.tsx"));

export const EmojiButton = memo(function EmojiButton({ field }: Pick<Writing, "field">) {
    const [at, open] = useState<DOMRect | null>(null);
    const close = () => {
        open(null);
        field.current?.focus();
    };
    return (
        <>
            <IconButton
                label={text("composer.emoji")}
                icon={<Smile size={19} />}
                aria-haspopup="dialog"
                aria-expanded={at !== null}
                onClick={({ currentTarget }) => open(at ? null : currentTarget.getBoundingClientRect())}
            />
            {at &&
                createPortal(
                    <Floating at={at} role="dialog" label={text("composer.emoji")} onClose={close}>
                        <Suspense fallback={<Loading />}>
                            <EmojiPicker
                                onPick={(emoji) => {
                                    close();
                                    field.current?.insert(emoji);
                                }}
                                onClose={close}
                            />
                        </Suspense>
                    </Floating>,
                    // Everything outside a modal dialog is inert.
                    field.current?.element.closest("dialog") ?? document.body,
                )}
        </>
    );
});
