import { expect, test } from "vitest";
import { type Put, upload } from "../src/api/upload.ts";
import { Refusal } from "../src/refusal.ts";

/** A node that wants a file of 6 bytes in parts of 2, and a storage that answers with `statuses`, then with 200. */
function uploadWith(statuses: number[], onResume = () => {}) {
    const stored: string[] = [];
    const pauses: number[] = [];
    const call = async (_: string, path: string) => {
        if (path.endsWith("/complete")) return { id: "F", state: "ready" };
        if (path.endsWith("/upload")) onResume();
        const parts = [0, 2, 4].slice(stored.length).map((offset) => ({ offset, size: 2, upload: { url: "/part" } }));
        return { id: "F", parts };
    };
    const put: Put = async (_, body) => {
        const status = statuses.shift() ?? 200;
        if (!status) throw new TypeError("the line is lost");
        if (status === 200) stored.push(await body.text());
        return status;
    };
    const pause = async (ms: number) => void pauses.push(ms);
    return {
        stored,
        pauses,
        done: upload({ url: "", call } as never, new Blob(["aabbcc"]), { name: "a", put, pause }),
    };
}

test("upload resumes with missing parts, and progress resets backoff", async () => {
    const { stored, pauses, done } = uploadWith([200, 0, 0, 200, 503]);
    expect(await done).toMatchObject({ state: "ready" });
    expect(stored).toEqual(["aa", "bb", "cc"]);
    expect(pauses).toEqual([500, 1_000, 500]);
});

test("repeated storage errors fail the upload with advice", async () => {
    await expect(uploadWith([413, 413, 413, 413]).done).rejects.toThrow("ask the operator to raise its limit");
});

test("storage error reported by the node fails the upload at once", async () => {
    const { pauses, done } = uploadWith([507], () => {
        throw new Refusal({ code: "file_storage_failed", message: "it is full", retryable: true });
    });
    await expect(done).rejects.toThrow("it is full");
    expect(pauses).toEqual([]);
});
