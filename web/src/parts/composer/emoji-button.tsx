import { Smile } from "lucide-react";
import { lazy, memo, Suspense, useState } from "react";
import { createPortal } from "react-dom";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "@/ui/button.tsx";
import { Floating } from "@/ui/floating.tsx";
import { Loading } from "@/ui/states.tsx";
import type { Field } from "./use-writing.ts";

const EmojiPicker = lazy(() => import("@/parts/emoji/emoji-picker.tsx"));

interface EmojiButtonProps {
    field: { readonly current: Pick<Field, "focus" | "insert"> | null };
}

export const EmojiButton = memo(function EmojiButton({ field }: EmojiButtonProps) {
    const [opened, open] = useState<{ at: DOMRect; within: Element } | null>(null);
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
                aria-expanded={opened !== null}
                onClick={({ currentTarget }) => {
                    // Everything outside a modal dialog is inert.
                    const within = currentTarget.closest("dialog") ?? document.body;
                    open(opened ? null : { at: currentTarget.getBoundingClientRect(), within });
                }}
            />
            {opened &&
                createPortal(
                    <Floating at={opened.at} role="dialog" label={text("composer.emoji")} onClose={close}>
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
                    opened.within,
                )}
        </>
    );
});
