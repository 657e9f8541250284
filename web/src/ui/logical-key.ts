const OPPOSITE: Record<string, string> = { ArrowLeft: "ArrowRight", ArrowRight: "ArrowLeft" };

/** Swaps the left and right arrows in a right-to-left layout, so that "ArrowRight" always means forward. */
export const logicalKey = (key: string): string => (document.dir === "rtl" ? (OPPOSITE[key] ?? key) : key);
