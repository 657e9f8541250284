import type { Attachment } from "@hubbub/sdk";

/** How a file is shown: `voice`, `picture`, `video`, `audio`, `text`, or undefined for a plain download. */
export const kindOf = ({ type, width, voice }: Attachment): string | undefined =>
    voice
        ? "voice"
        : width
          ? "picture"
          : /^(text|video(?=.(mp4|webm|quick))|audio(?=.(mp|webm|ogg|flac|wav|aac)))/.exec(type)?.[0];

/** What stands for a message in an excerpt: its text, or else the name of its first file. */
export const wordsOf = (message?: { text: string; files?: readonly Attachment[] } | null): string =>
    message?.text || message?.files?.[0]?.name || "";
