/** Builds a query string, omitting absent and empty values. */
export function query(values: Record<string, string | number | boolean | null | undefined>): string {
    const given = Object.entries(values).filter(([, value]) => value !== undefined && value !== null && value !== "");
    if (!given.length) return "";
    return `?${given.map(([name, value]) => `${name}=${encodeURIComponent(value as string | number)}`).join("&")}`;
}
