/**
 * Loads a chunk and its styles in parallel. Replaces Vite's helper (see vite.config.ts), which imports the script only
 * after the styles have loaded.
 */

const styles = new Map<string, Promise<unknown>>();

function loadStyle(file: string): Promise<unknown> {
    const known = styles.get(file);
    if (known) return known;
    const url = `/${file}`;
    const loading = new Promise<void>((resolve, reject) => {
        // The page may already link to this stylesheet.
        if (document.querySelector(`link[rel=stylesheet][href="${url}"]`)) return resolve();
        const link = document.createElement("link");
        link.rel = "stylesheet";
        link.href = url;
        link.onload = () => resolve();
        link.onerror = () => {
            // Let the next attempt request it again.
            styles.delete(file);
            link.remove();
            reject(new Error(`could not import ${url}`));
        };
        document.head.append(link);
    });
    styles.set(file, loading);
    return loading;
}

/** Called by the build for each `import()`, with the files of its styles. */
export async function __vitePreload<T>(load: () => Promise<T>, files: readonly string[] = []): Promise<T> {
    try {
        const [part] = await Promise.all([load(), ...files.map(loadStyle)]);
        return part;
    } catch (error) {
        dispatchEvent(new Event("vite:preloadError"));
        throw error;
    }
}
