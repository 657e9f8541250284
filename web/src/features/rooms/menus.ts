/** The parts of the lists and the header that load together, after a room is drawn. */

export { CommunityRail } from "./community-rail.tsx";
export { About } from "./header-details.tsx";
export { ListHeader } from "./list-header.tsx";
export { ListResizer } from "./list-resizer.tsx";
export { OtherSections } from "./other-sections.tsx";
export { RequestBar } from "./request-bar.tsx";
export { RoomActions } from "./room-actions.tsx";
