/**
 * Decides between a device's draft and the server's, by comparing both with the text that they last agreed on.
 *
 * Invariant: text that was not sent to the server is never replaced. Text whose write got no answer is replaced only if
 * the server's draft changed after that write.
 */

/** What a device knows of the server's draft for a room. Times are the server's, in milliseconds. */
export interface DraftBase {
    /** The last text that the server is known to have had. */
    text: string;
    /** Texts that were written since, without an answer. The server may have any of them. */
    unconfirmed?: string[];
    /** When the single unconfirmed text was written, unless that write is known to have failed. */
    writtenAt?: number | undefined;
    /** When the draft was sent or cleared on this device. */
    clearedAt?: number | undefined;
    /** The server refused the draft, so it is not written again until it is edited. */
    isRefused?: boolean;
}

export interface RemoteDraft {
    text: string;
    /** When it was saved or removed; 0 if that is not known. */
    at: number;
}

/** `keep` the local text, `take` the remote one, or keep the local one and offer the other as a `conflict`. */
export type Merge = "keep" | "take" | "conflict";

export function mergeDraft(local: string, base: DraftBase, remote: RemoteDraft, now: number): Merge {
    const { unconfirmed = [], writtenAt, clearedAt = now } = base;
    if (remote.text === local || unconfirmed.includes(remote.text)) return "keep";
    if (remote.text && remote.text === base.text) return "keep";
    // A closing page does not see the answer to its last write. Repeating it would bring back a draft sent since.
    const hasArrived = unconfirmed[0] === local && writtenAt !== undefined && remote.at > writtenAt;
    if (!local) {
        const isSameDraft = !!base.text && remote.text.startsWith(base.text) && remote.at <= clearedAt;
        return isSameDraft ? "keep" : "take";
    }
    if (local === base.text || hasArrived) return "take";
    return local.includes(remote.text) ? "keep" : "conflict";
}
