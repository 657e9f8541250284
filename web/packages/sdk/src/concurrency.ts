/** Runs `work` for each item, at most `lanes` at a time. One failure does not stop the rest. */
export async function forEachConcurrently<T>(
    items: Iterable<T>,
    lanes: number,
    work: (item: T) => Promise<unknown>,
): Promise<void> {
    const rest = [...items];
    const lane = async () => {
        for (let item = rest.shift(); item !== undefined; item = rest.shift()) await work(item).catch(() => {});
    };
    await Promise.all(Array.from({ length: lanes }, lane));
}
