/** The slash commands that only rewrite a message's text. */

export const TEXT_COMMANDS = ["me", "shrug"] as const;
