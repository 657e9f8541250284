/** Takes the place of the composer's field while a voice message is recorded and listened to. */

import type { RoomId } from "@hubbub/sdk";
import { SendHorizontal, Square, Trash2 } from "lucide-react";
import { type KeyboardEvent, useEffect, useLayoutEffect, useRef, useState } from "react";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useObjectUrl } from "@/parts/files/use-object-url.ts";
import { IconButton } from "@/ui/button.tsx";
import { Bars } from "./bars.tsx";
import { DURATION_MS_MAX, problemOf, type Recording, record } from "./recorder.ts";
import { setUnsentVoice, type Unsent } from "./unsent.ts";
import css from "./voice.module.css";
import { pauseVoice, VoicePlayer } from "./voice-player.tsx";
import { clockOf } from "./waveform.ts";

/** Enough to fill a wide composer. */
const LIVE_BARS = 200;
/** The limit is shown once it is this near. */
const WARN_MS = 60_000;

export interface RecorderBarProps {
    room: RoomId;
    unsent: Unsent;
    /** False while slow mode holds messages back. */
    maySend: boolean;
    onSend: (recording: Recording) => void;
    /** The bar has closed; `problem` says why if nothing could be recorded. */
    onClose: (problem?: string) => void;
}

type Ending = "listen" | "send" | "discard";

export default function RecorderBar(props: RecorderBarProps) {
    const { room, unsent, maySend } = props;
    const recording = unsent === "recording" ? null : unsent;
    const [live, setLive] = useState<{ ms: number; bars: number[] } | null>(null);
    const [stop] = useState(() => new AbortController());
    const bar = useRef<HTMLFieldSetElement>(null);
    const latest = useRef(props);
    latest.current = props;
    const src = useObjectUrl(recording?.file);

    const close = (problem?: string) => {
        setUnsentVoice(room, null);
        latest.current.onClose(problem);
    };
    const finish = (made: Recording | null, ending: Ending = "listen") => {
        if (made && ending === "listen") return setUnsentVoice(room, made);
        if (made && ending === "send") latest.current.onSend(made);
        close();
    };
    const end = (ending: Ending) => {
        if (recording) return finish(recording, ending);
        // Before the first level the browser may still be asking for permission, and nothing was said.
        const isDiscarded = !live || ending === "discard";
        stop.abort(isDiscarded ? "discard" : ending);
        if (isDiscarded) close();
    };
    useEffect(() => {
        if (recording) return;
        pauseVoice();
        const { signal } = stop;
        const isWanted = () => signal.reason !== "discard" && client.state.me.get();
        const onProgress = (ms: number, levels: readonly number[]) =>
            setLive({ ms, bars: levels.slice(-LIVE_BARS).map((level) => 255 * Math.sqrt(level)) });
        record({ name: text("voice.message"), stop: signal, onProgress }).then(
            (made) => isWanted() && finish(made, signal.reason),
            (error) => isWanted() && close(text(problemOf(error))),
        );
        return () => stop.abort("listen");
    }, []);
    // Focuses Stop, and later Play, unless the user is working elsewhere.
    useLayoutEffect(() => {
        if (!recording || document.activeElement?.matches("body, [data-composer] *"))
            bar.current?.querySelectorAll("button")[1]?.focus();
    }, [recording]);

    const onKeyDown = (event: KeyboardEvent) => {
        if (event.key !== "Escape") return;
        event.preventDefault();
        event.stopPropagation();
        // One stray key must not discard a long recording.
        if (!event.repeat) end(recording ? "discard" : "listen");
    };
    return (
        <fieldset
            ref={bar}
            className={css.recorder}
            data-recorder=""
            aria-label={text("voice.new")}
            onKeyDown={onKeyDown}
        >
            <IconButton label={text("voice.discard")} icon={<Trash2 size={18} />} onClick={() => end("discard")} />
            {recording ? (
                <VoicePlayer src={src} voice={recording.voice} />
            ) : (
                <>
                    {live ? <Meter {...live} /> : <p className={css.asking}>{text("voice.asking")}</p>}
                    <IconButton
                        className={css.stop}
                        label={text("voice.stop")}
                        icon={<Square size={14} fill="currentColor" />}
                        onClick={() => end("listen")}
                    />
                </>
            )}
            <IconButton
                className={css.send}
                label={text("voice.send")}
                icon={<SendHorizontal size={18} className="pointing" />}
                disabled={!maySend || !(recording || live)}
                onClick={() => end("send")}
            />
            <span className="visually-hidden" role="status">
                {live && text(recording ? "voice.stopped" : "voice.recording")}
            </span>
        </fieldset>
    );
}

function Meter({ ms, bars }: { ms: number; bars: readonly number[] }) {
    return (
        <div className={css.meter}>
            <span role="timer">
                {clockOf(ms / 1_000)}
                {ms > DURATION_MS_MAX - WARN_MS && ` / ${clockOf(DURATION_MS_MAX / 1_000)}`}
            </span>
            <Bars values={[...Array(LIVE_BARS - bars.length).fill(0), ...bars]} />
        </div>
    );
}
