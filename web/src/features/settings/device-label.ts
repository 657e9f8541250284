/** Labels for signed-in devices. For old sessions, the server has only the start of the user agent. */

import { deviceName } from "@/lib/device.ts";
import { text } from "@/lib/text/text.ts";

export interface DeviceLabel {
    name: string;
    kind: "computer" | "phone" | "program";
}

const SYSTEMS = [
    [/Android/, "Android", "phone"],
    [/iPhone|iPad/, "iOS", "phone"],
    [/Windows/, "Windows", "computer"],
    [/Macintosh|Mac OS X/, "macOS", "computer"],
    [/CrOS/, "ChromeOS", "computer"],
    [/Linux|X11/, "Linux", "computer"],
] as const;

/** `agent` is the stored user agent; `here` is the full one, if the device is this browser. */
export function deviceLabel(agent: string, here?: string): DeviceLabel {
    if (!agent.trim()) return { name: text("devices.unknown"), kind: "program" };
    const system = SYSTEMS.find(([pattern]) => pattern.test(agent));
    if (!agent.startsWith("Mozilla/")) return { name: agent, kind: system?.[2] ?? "program" };
    const kind = system?.[2] ?? "computer";
    if (here) return { name: deviceName(here), kind };
    const known = deviceName(agent);
    if (!known.startsWith("Browser")) return { name: known, kind };
    if (/; rv:\d/.test(agent)) return { name: deviceName(`${agent} Firefox/`), kind };
    return { name: text("devices.browser", { system: system?.[1] ?? "?" }), kind };
}
