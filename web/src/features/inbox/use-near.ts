import { type RefObject, useLayoutEffect, useState } from "react";

/** Whether an item is in view or within a screen below it. Otherwise `height` is the space to reserve for it. */
export function useNear(item: RefObject<HTMLElement | null>): { isNear: boolean; height?: number } {
    const [state, setState] = useState<{ isNear: boolean; height?: number }>({ isNear: false });
    useLayoutEffect(() => {
        const element = item.current;
        if (!element) return;
        const observer = new IntersectionObserver(
            (entries) => {
                for (const { isIntersecting, boundingClientRect } of entries) {
                    setState({ isNear: isIntersecting, height: boundingClientRect.height });
                }
            },
            { root: element.parentElement, rootMargin: "0px 0px 100%" },
        );
        observer.observe(element);
        return () => observer.disconnect();
    }, [item]);
    return state;
}
