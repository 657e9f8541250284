/** The menus of the lists and the header, in one file that loads after they are drawn. */

export { AddMenu } from "./add-menu.tsx";
export { CommunityMenu } from "./community-menu.tsx";
export { OtherPerson, WholeTopic } from "./header-details.tsx";
export { ListResizer } from "./list-resizer.tsx";
export { MentionsBelow } from "./mentions-below.tsx";
export { OperatorButton } from "./operator-button.tsx";
export { RoomActions } from "./room-actions.tsx";
