import { useEffect, useMemo } from "react";

/** A local URL of a blob, for as long as the view shows it. */
export function useObjectUrl(blob: Blob | null | undefined): string | undefined {
    const url = useMemo(() => (blob ? URL.createObjectURL(blob) : undefined), [blob]);
    useEffect(() => () => void (url && URL.revokeObjectURL(url)), [url]);
    return url;
}
