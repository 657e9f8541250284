/** Files for journeys, and ways to upload them. */

import assert from "node:assert/strict";
import { crc32, deflateSync } from "node:zlib";
import { button } from "./club.mjs";
import { timedFetch } from "./deadline.mjs";

function chunk(kind, data) {
    const bytes = Buffer.concat([Buffer.alloc(4), Buffer.from(kind), data, Buffer.alloc(4)]);
    bytes.writeUInt32BE(data.length);
    bytes.writeUInt32BE(crc32(bytes.subarray(4, -4)), bytes.length - 4);
    return bytes;
}

/** A PNG with a gradient. */
export function picture(name, width, height) {
    const header = Buffer.from([0, 0, width >> 8, width, 0, 0, height >> 8, height, 8, 2, 0, 0, 0]);
    const pixel = (x, y) => [(255 * y) / height, 90 + (90 * x) / width, 230 - (150 * y) / height];
    const row = (_, y) => Buffer.from([0, ...Array.from({ length: width }, (_, x) => pixel(x, y)).flat()]);
    const pixels = deflateSync(Buffer.concat(Array.from({ length: height }, row)));
    const chunks = [chunk("IHDR", header), chunk("IDAT", pixels), chunk("IEND", Buffer.alloc(0))];
    return { name, mimeType: "image/png", buffer: Buffer.concat([Buffer.from("89504e470d0a1a0a", "hex"), ...chunks]) };
}

/** One second of 8,000 samples of 8 bits. */
const WAV_HEADER = "52494646641f000057415645666d74201000000001000100401f0000401f00000100080064617461401f0000";
export const silence = {
    name: "calm.wav",
    mimeType: "audio/wav",
    buffer: Buffer.concat([Buffer.from(WAV_HEADER, "hex"), Buffer.alloc(8_000, 128)]),
};

/** Presses a button, and chooses files in the dialog that it opens. */
export async function chooseFiles(page, name, ...files) {
    const [chooser] = await Promise.all([page.waitForEvent("filechooser"), button(page, name).click()]);
    await chooser.setFiles(files);
}

/** Uploads by the API, as the user that `call` makes requests for. Returns the file's id. */
export async function upload(node, call, { name, mimeType, buffer }) {
    const slot = await call("POST", "/v1/files", { name, type: mimeType, size: buffer.length });
    const { url, method, headers } = slot.upload;
    assert.ok((await timedFetch(new URL(url, node.url), { method, headers, body: buffer })).ok);
    return (await call("POST", `/v1/files/${slot.id}/complete`)).id;
}
