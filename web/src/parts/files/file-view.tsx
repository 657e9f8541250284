/** One file of a message, within the box that `attachments.tsx` has made for it. */

import type { Attachment, RoomId, Voice } from "@hubbub/sdk";
import { Download, File, FileText, Film, LoaderCircle, Music, ShieldAlert } from "lucide-react";
import { type SyntheticEvent, useMemo, useRef, useState } from "react";
import { thumbHashToDataURL } from "thumbhash";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { VoicePlayer } from "@/parts/voice/voice-player.tsx";
import css from "./file-view.module.css";
import { kindOf } from "./kind.ts";
import { shownPictures } from "./shown-picture.ts";
import { sizeOf } from "./size.ts";
import { urlOf, useFileUrl } from "./use-file-url.ts";

const ICONS: Record<string, typeof File> = { video: Film, audio: Music, text: FileText };

const isReady = ({ state = "ready" }: Attachment): boolean => state === "ready";

export default function FileView({ room, file }: { room: RoomId; file: Attachment }) {
    const kind = kindOf(file);
    if (file.voice && isReady(file)) return <VoiceMessage file={file} voice={file.voice} />;
    if (kind === "picture" && isReady(file)) return <Picture room={room} file={file} />;
    return (
        <div className={css.card}>
            <Heading file={file} />
            {isReady(file) && kind === "text" && <Preview id={file.id} />}
            {isReady(file) && (kind === "video" || kind === "audio") && <Player file={file} Element={kind} />}
        </div>
    );
}

function VoiceMessage({ file, voice }: { file: Attachment; voice: Voice }) {
    const { src, hasFailed, onError } = useFileUrl(file.id, "original");
    if (hasFailed) return <Heading file={file} problem={text("files.unplayable")} />;
    return (
        <div className={css.voice}>
            <VoicePlayer src={src} voice={voice} onError={onError} />
        </div>
    );
}

function Heading({ file, problem }: { file: Attachment; problem?: string }) {
    const { id, name, size, state = "ready", description } = file;
    const Waiting = state === "quarantined" ? ShieldAlert : LoaderCircle;
    const Icon = isReady(file) ? (ICONS[kindOf(file) ?? ""] ?? File) : Waiting;
    const note = isReady(file) ? [sizeOf(size), description].filter(Boolean).join(" · ") : text(`files.state.${state}`);
    return (
        <div className={css.heading} title={`${name}\n${note}`}>
            <Icon size={24} />
            <p>
                <bdi>{name}</bdi>
                <small>{problem ?? note}</small>
            </p>
            {isReady(file) && (
                <a href={urlOf(id, "download")} download aria-label={text("files.download", { name })}>
                    <Download size={18} />
                </a>
            )}
        </div>
    );
}

function placeholderOf({ placeholder }: Attachment): string | undefined {
    if (!placeholder) return undefined;
    return `url(${thumbHashToDataURL(Uint8Array.from(atob(placeholder), (char) => char.charCodeAt(0)))})`;
}

function Picture({ room, file }: { room: RoomId; file: Attachment }) {
    const isStill = file.animated && matchMedia("(prefers-reduced-motion: reduce)").matches;
    const { src, hasFailed, onError } = useFileUrl(file.id, isStill ? "still" : "medium");
    const [isLoaded, setLoaded] = useState(false);
    const placeholder = useMemo(() => placeholderOf(file), [file.placeholder]);
    const open = () => {
        const all = client.timelines.get(room).messages.flatMap(({ files }) => files);
        const pictures = all.filter((one) => one.width && isReady(one));
        const start = pictures.indexOf(file);
        shownPictures.set(start < 0 ? { pictures: [file], start: 0 } : { pictures, start });
    };
    if (hasFailed) return <p className={css.note}>{text("files.failed", { name: file.name })}</p>;
    return (
        <button
            type="button"
            className={css.picture}
            aria-haspopup="dialog"
            // Below a transparent picture it would show through.
            style={{ backgroundImage: isLoaded ? undefined : placeholder }}
            onClick={open}
        >
            <img
                src={src}
                alt={file.description ?? file.name}
                decoding="async"
                onLoad={() => setLoaded(true)}
                onError={onError}
            />
        </button>
    );
}

function Preview({ id }: { id: string }) {
    const { value = "" } = useLoaded(id, async () => {
        const headers = { authorization: `Bearer ${await client.api.token()}` };
        const response = await fetch(urlOf(id, "preview"), { headers });
        return response.ok ? (await response.text()).split("\n", 6).join("\n") : "";
    });
    return (
        <pre className={css.preview} dir="auto">
            {value}
        </pre>
    );
}

function Player({ file, Element }: { file: Attachment; Element: "video" | "audio" }) {
    const { src, hasFailed, onError } = useFileUrl(file.id, "original");
    const place = useRef({ time: 0, isPlaying: false });
    if (hasFailed) return <p className={css.note}>{text("files.unplayable")}</p>;
    const remember = ({ currentTarget }: SyntheticEvent<HTMLMediaElement>) => {
        if (currentTarget.readyState)
            place.current = { time: currentTarget.currentTime, isPlaying: !currentTarget.paused };
    };
    // A new URL resets playback, so restore the position.
    const goOn = ({ currentTarget }: SyntheticEvent<HTMLMediaElement>) => {
        const { time, isPlaying } = place.current;
        if (time) currentTarget.currentTime = time;
        if (isPlaying) currentTarget.play().catch(() => {});
    };
    return (
        <Element
            className={css.player}
            src={src}
            controls
            preload="metadata"
            aria-label={file.description ?? file.name}
            onTimeUpdate={remember}
            onLoadedMetadata={goOn}
            onError={onError}
        />
    );
}
