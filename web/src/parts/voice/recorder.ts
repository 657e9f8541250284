/** Records from the microphone. However a recording ends, the microphone is released and what was said is delivered. */

import type { Voice } from "@hubbub/sdk";
import type { Key } from "@/lib/text/text.ts";
import { waveformOf } from "./waveform.ts";

/** The server's limit. At `BITS_PER_SECOND` it is 4.8 MB. */
export const DURATION_MS_MAX = 20 * 60_000;
const BITS_PER_SECOND = 32_000;
/** 4,096 samples at 48 kHz cover the time between two levels. */
const LEVEL_INTERVAL_MS = 80;
const LEVEL_SAMPLES = 4_096;
/** The first that the browser can record is used. */
const FORMATS = [
    { type: "audio/webm", extension: "webm" },
    { type: "audio/ogg", extension: "ogg" },
    { type: "audio/mp4", extension: "m4a" },
];

export interface Recording {
    readonly file: File;
    readonly voice: Voice;
}

interface RecordOptions {
    /** The file's name, without an extension. */
    name: string;
    /** Ends the recording. So do the limit, and the loss of the microphone. */
    stop: AbortSignal;
    /** Gets the time so far and all levels, from 0 to 1. */
    onProgress: (ms: number, levels: readonly number[]) => void;
}

/** Resolves when the recording has ended; with null if nothing was recorded. `problemOf` explains a rejection. */
export async function record({ name, stop, onProgress }: RecordOptions): Promise<Recording | null> {
    // Safari offers WebM too, but does not always play what it has recorded in it.
    const formats = navigator.vendor?.startsWith("Apple") ? [...FORMATS].reverse() : FORMATS;
    const format = formats.find(({ type }) => globalThis.MediaRecorder?.isTypeSupported(type));
    if (!format || !navigator.mediaDevices) throw new DOMException("", "NotSupportedError");
    const stream = await navigator.mediaDevices.getUserMedia({ audio: { channelCount: 1 } });
    let context: AudioContext | undefined;
    let timer: ReturnType<typeof setInterval> | undefined;
    try {
        // The person may have left while the browser asked for permission.
        if (stop.aborted) return null;
        context = new AudioContext();
        const level = meter(context, stream);
        const recorder = new MediaRecorder(stream, { mimeType: format.type, audioBitsPerSecond: BITS_PER_SECOND });
        const [chunks, levels, begun] = [[] as Blob[], [] as number[], performance.now()];
        const elapsed = () => Math.min(DURATION_MS_MAX, Math.ceil(performance.now() - begun));
        const end = () => recorder.state === "inactive" || recorder.stop();
        stop.addEventListener("abort", end);
        timer = setInterval(() => {
            // A hidden page's timers are late, and the bars must stay in step with the sound.
            const now = level();
            while (levels.length < elapsed() / LEVEL_INTERVAL_MS) levels.push(now);
            onProgress(elapsed(), levels);
            if (elapsed() >= DURATION_MS_MAX) end();
        }, LEVEL_INTERVAL_MS);
        await new Promise((resolve) => {
            recorder.ondataavailable = ({ data }) => chunks.push(data);
            recorder.onstop = resolve;
            // In one piece, so that the browser can write the duration into the file.
            recorder.start();
        });
        const file = new File(chunks, `${name}.${format.extension}`, { type: format.type });
        return file.size ? { file, voice: { duration_ms: elapsed(), waveform: waveformOf(levels) } } : null;
    } finally {
        clearInterval(timer);
        for (const track of stream.getTracks()) track.stop();
        void context?.close();
    }
}

/** Returns a function that gives the peak of the latest samples. */
function meter(context: AudioContext, stream: MediaStream): () => number {
    const analyser = context.createAnalyser();
    analyser.fftSize = LEVEL_SAMPLES;
    context.createMediaStreamSource(stream).connect(analyser);
    const samples = new Float32Array(LEVEL_SAMPLES);
    return () => {
        analyser.getFloatTimeDomainData(samples);
        return Math.min(1, Math.max(...samples.map(Math.abs)));
    };
}

const PROBLEMS: Record<string, Key> = {
    NotAllowedError: "voice.denied",
    SecurityError: "voice.denied",
    NotFoundError: "voice.noMicrophone",
    NotSupportedError: "voice.unsupported",
};

/** The text that says why recording failed, and what to do. */
export const problemOf = (error: unknown): Key =>
    isSecureContext ? (PROBLEMS[(error as Error).name] ?? "voice.busy") : "voice.insecure";
