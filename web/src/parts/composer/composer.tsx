/**
 * The composer for a room or a thread.
 *
 * The textarea is part of the first script and works on its own. The tools load later and render into slots around it,
 * so the element, and with it the caret, the undo history and any IME composition, is never replaced by their arrival.
 */

import type { RoomId } from "@hubbub/sdk";
import { type ComponentType, Suspense, useLayoutEffect, useRef, useState } from "react";
import { soon } from "@/lib/soon.ts";
import { Boundary } from "@/ui/boundary.tsx";
import css from "./composer.module.css";
import type { ComposerToolsProps } from "./composer-tools.tsx";
import { DraftArea } from "./draft-area.tsx";
import { useReadOnlyReason } from "./use-read-only-reason.ts";

const LazyTools = soon(() => import("./composer-tools.tsx"));
const ReadOnlyReason = soon(() => import("@/parts/moderation/read-only-reason.tsx"));

interface ComposerProps {
    room: RoomId;
    /** The accessible name and placeholder of the field. */
    label: string;
    /** Lets a caller that has already loaded the tools skip the wait for them. */
    Tools?: ComponentType<ComposerToolsProps>;
}

export function Composer(props: ComposerProps) {
    const closed = useReadOnlyReason(props.room);
    return (
        <div className={css.composer} data-composer={props.room}>
            {closed ? (
                <p className={css.closed}>
                    <Boundary instead={closed}>
                        <ReadOnlyReason room={props.room} otherwise={closed} />
                    </Boundary>
                </p>
            ) : (
                <Form {...props} />
            )}
        </div>
    );
}

function Form({ room, label, Tools = LazyTools }: ComposerProps) {
    const area = useRef<HTMLTextAreaElement>(null);
    const [isRich, setRich] = useState(false);
    const [card, setCard] = useState<HTMLElement | null>(null);
    const [overlay, setOverlay] = useState<HTMLElement | null>(null);
    useLayoutEffect(() => {
        if (shouldTakeFocus()) area.current?.focus({ preventScroll: true });
    }, []);
    return (
        <>
            <div className={css.slot}>
                {card && (
                    <Boundary>
                        <Suspense fallback={null}>
                            <Tools
                                room={room}
                                label={label}
                                area={area}
                                card={card}
                                overlay={overlay}
                                onRichChange={setRich}
                            />
                        </Suspense>
                    </Boundary>
                )}
            </div>
            <div className={css.card} data-field="" ref={setCard}>
                <div className={css.above} />
                <div className={css.row}>
                    <div className={css.slot} />
                    {!isRich && (
                        <DraftArea room={room} label={label} area={area}>
                            <div className={css.slot} ref={setOverlay} />
                        </DraftArea>
                    )}
                    <div className={css.slot} />
                </div>
            </div>
        </>
    );
}

/** A newly opened room takes the focus, except on touch screens and when it was opened from a search result. */
function shouldTakeFocus(): boolean {
    const isFree = document.activeElement?.matches("body, a[href^='/rooms/']:not([data-hit])");
    return !!isFree && matchMedia("(hover: hover)").matches;
}
