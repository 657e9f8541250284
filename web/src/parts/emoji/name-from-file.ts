const NAME_MAX = 32;

/** The emoji name that a file's name suggests: "Party Parrot.gif" gives `party_parrot`. It may be empty. */
export const emojiNameOf = (fileName: string): string =>
    fileName
        .replace(/\.[^.]*$/, "")
        .normalize("NFKD")
        .replace(/\p{M}/gu, "")
        .toLowerCase()
        .replaceAll("ß", "ss")
        .replace(/[^a-z0-9]+/g, "_")
        .slice(0, NAME_MAX)
        .replace(/^_|_$/g, "");
