/** Plays a voice message in place. Nothing is downloaded before Play, and only one message plays at a time. */

import type { Voice } from "@hubbub/sdk";
import { Pause, Play } from "lucide-react";
import { type KeyboardEvent, useEffect, useLayoutEffect, useRef, useState } from "react";
import { useValue } from "@/lib/client.ts";
import { numberOf } from "@/lib/format.ts";
import { load, save } from "@/lib/storage.ts";
import { createStore } from "@/lib/store.ts";
import { text } from "@/lib/text/text.ts";
import { IconButton } from "@/ui/button.tsx";
import { logicalKey } from "@/ui/logical-key.ts";
import { Bars } from "./bars.tsx";
import css from "./voice.module.css";
import { clockOf, resample } from "./waveform.ts";

const SPEEDS = [1, 1.5, 2];
const BARS = 40;
/** Seconds that an arrow key moves. */
const STEPS: Record<string, number> = { ArrowRight: 5, ArrowUp: 5, ArrowLeft: -5, ArrowDown: -5 };

const chosenSpeed = createStore(load("voice", { speed: 1 }).speed);
const playing = createStore<HTMLAudioElement | null>(null);

export const pauseVoice = (): void => playing.set(null);

function nextSpeed(): void {
    const speed = SPEEDS[SPEEDS.indexOf(chosenSpeed.get()) + 1] ?? 1;
    chosenSpeed.set(speed);
    save("voice", { speed });
}

interface VoicePlayerProps {
    /** If it changes, playback continues from the same position. */
    src: string | undefined;
    voice: Voice;
    onError?: () => void;
}

export function VoicePlayer({ src, voice, onError }: VoicePlayerProps) {
    const audio = useRef<HTMLAudioElement>(null);
    const [time, setTime] = useState(0);
    const [speed, current] = [useValue(chosenSpeed), useValue(playing)];
    const isPlaying = !!current && current === audio.current;
    // Some browsers record files that do not say how long they are.
    const length = Math.max(0.1, Math.round(voice.duration_ms / 100) / 10);
    const whole = clockOf(Math.max(1, length));
    const paused = () => void (playing.get() === audio.current && pauseVoice());

    useLayoutEffect(() => {
        if (!isPlaying) return audio.current?.pause();
        // A file that fails to load is reported by `onError`, which may bring another URL.
        audio.current?.play().catch(({ name }) => name === "NotAllowedError" && paused());
    }, [isPlaying, src]);
    useEffect(() => {
        if (audio.current) Object.assign(audio.current, { playbackRate: speed, defaultPlaybackRate: speed });
    }, [speed]);

    const seek = (to: number) => {
        const within = Math.min(length, Math.max(0, to));
        setTime(within);
        if (audio.current?.readyState) audio.current.currentTime = within;
    };
    const onKeyDown = (event: KeyboardEvent) => {
        const step = { ...STEPS, Home: -length, End: length }[logicalKey(event.key)];
        if (!step || event.altKey) return;
        event.preventDefault();
        event.stopPropagation();
        seek(time + step);
    };
    const Icon = isPlaying ? Pause : Play;
    return (
        <div className={css.player}>
            {/* biome-ignore lint/a11y/useMediaCaption: a member's recording has none */}
            <audio
                ref={audio}
                src={src}
                preload="none"
                onLoadedMetadata={() => time && seek(time)}
                onTimeUpdate={({ currentTarget }) => currentTarget.readyState && setTime(currentTarget.currentTime)}
                // The system's media keys control the element directly.
                onPlay={({ currentTarget }) => currentTarget.paused || playing.set(currentTarget)}
                onPause={({ currentTarget }) => currentTarget.paused && !currentTarget.error && paused()}
                onEnded={() => seek(0)}
                onError={onError}
            />
            <IconButton
                className={css.play}
                label={text(isPlaying ? "voice.pause" : "voice.play")}
                icon={<Icon size={16} fill="currentColor" />}
                onClick={() => playing.set(isPlaying ? null : audio.current)}
            />
            <div className={css.track}>
                <Bars values={resample(voice.waveform, BARS)} played={time / length} />
                <input
                    type="range"
                    max={length}
                    step={0.1}
                    value={time}
                    aria-label={text("voice.position")}
                    aria-valuetext={text("voice.place", { time: clockOf(time), length: whole })}
                    onInput={(event) => seek(event.currentTarget.valueAsNumber)}
                    onKeyDown={onKeyDown}
                />
            </div>
            <span className={css.time}>{time || isPlaying ? clockOf(time) : whole}</span>
            <button
                type="button"
                className={css.speed}
                aria-label={text("voice.speed", { speed: numberOf(speed) })}
                onClick={nextSpeed}
            >
                <span>{numberOf(speed)}×</span>
            </button>
        </div>
    );
}
