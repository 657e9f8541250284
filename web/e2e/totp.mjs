/** An authenticator app for the journeys. */

import { createHmac } from "node:crypto";

/** The TOTP code for this key, `steps` periods of 30 s from now. */
export function codeOf(key, steps) {
    const bits = [...key]
        .map((char) => "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".indexOf(char).toString(2).padStart(5, "0"))
        .join("");
    const step = Buffer.alloc(8);
    step.writeBigUInt64BE(BigInt(Math.floor(Date.now() / 30_000) + steps));
    const tag = createHmac("sha1", Buffer.from(bits.match(/.{8}/g).map((byte) => Number.parseInt(byte, 2))))
        .update(step)
        .digest();
    return String((tag.readUInt32BE(tag[19] & 15) & 0x7fffffff) % 1e6).padStart(6, "0");
}
