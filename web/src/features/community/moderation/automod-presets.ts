/** Rules to start from. A saved preset is an ordinary rule. */

import type { AutomodSettings } from "@hubbub/sdk";
import { AtSign, Fish, Link2, Repeat2, ShieldCheck, Ticket } from "lucide-react";
import { HOUR } from "@/lib/duration.ts";

/** Phrases rather than words, so that members can still talk about these subjects. */
const SCAMS = [
    "free crypto",
    "free bitcoin*",
    "free nitro",
    "free gift card*",
    "crypto giveaway*",
    "claim your airdrop",
    "claim your prize",
    "double your bitcoin*",
    "guaranteed profit*",
    "validate your wallet",
    "gratis krypto",
    "gratis bitcoin*",
    "kostenlose bitcoin*",
    "garantierte rendite",
    "garantierter gewinn",
];
const INVITES = [
    String.raw`\bdiscord(\.gg|(app)?\.com/invite)/`,
    String.raw`\b(t\.me|chat\.whatsapp\.com|join\.slack\.com)/`,
];
const SHORT_LINKS = [String.raw`\b(bit\.ly|tinyurl\.com|is\.gd|cutt\.ly|rb\.gy)/`];

const preset = <Id extends string>(id: Id, Icon: typeof AtSign, settings: AutomodSettings) => ({ id, Icon, settings });

export const PRESETS = [
    preset("spam", Repeat2, { mentions_max: 8, repeats_max: 3 }),
    preset("scams", Fish, { words: SCAMS }),
    preset("mentions", AtSign, { mentions_max: 20, action: "timeout", timeout_s: HOUR }),
    preset("invites", Ticket, { patterns: INVITES }),
    preset("shortLinks", Link2, { patterns: SHORT_LINKS, action: "alert" }),
    preset("links", ShieldCheck, { links: true, allowed_domains: [location.hostname] }),
];
