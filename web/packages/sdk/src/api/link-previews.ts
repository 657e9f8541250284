import type { Api } from "../api.ts";
import type { LinkPreview, Page, RoomId, Seq } from "../types.ts";

/** Previews of a message's first links; none unless its room has them. */
export const linkPreviews = (api: Api, room: RoomId, seq: Seq): Promise<Page<LinkPreview>> =>
    api.call("GET", `/v1/rooms/${room}/messages/${seq}/previews`);
