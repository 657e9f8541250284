import { type SyntheticEvent, useLayoutEffect, useRef } from "react";

/** Shows a `<dialog>` as a modal for as long as it is mounted, and restores the focus afterwards. */
export function useModal(onClose: () => void) {
    const ref = useRef<HTMLDialogElement>(null);
    const isClosed = useRef(false);
    // Before the first paint, since keys typed until then would go elsewhere.
    useLayoutEffect(() => {
        const before = document.activeElement;
        ref.current?.showModal();
        return () => {
            if (before instanceof HTMLElement && before.isConnected) before.focus();
        };
    }, []);
    // The browser's `close` event can arrive after the next key press, so the owner is told without waiting for it.
    const close = () => {
        if (isClosed.current) return;
        isClosed.current = true;
        ref.current?.close();
        onClose();
    };
    // Events of the content bubble here too. A click on the backdrop targets the dialog itself.
    const closeIfOwn = (event: SyntheticEvent) => {
        if (event.target === ref.current) close();
    };
    return { close, props: { ref, onCancel: closeIfOwn, onClose: closeIfOwn, onClick: closeIfOwn } };
}
