/** One file to load for all that opens a menu: the lists and the header are drawn without waiting for it. */

import { beside } from "@/lib/text/en/beside.ts";
import { learnWords } from "@/lib/text/text.ts";

learnWords(beside);

export { AddMenu } from "./add-menu.tsx";
export { CommunityMenu } from "./community-menu.tsx";
export { OtherPerson, WholeTopic } from "./header-details.tsx";
export { ListResizer } from "./list-resizer.tsx";
export { MentionsBelow } from "./mentions-below.tsx";
export { RoomActions } from "./room-actions.tsx";
