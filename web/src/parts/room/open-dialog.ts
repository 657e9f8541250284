/** The current app-wide dialog, which any view can open. */

import type { CommunityId, Member, RoomId, ScheduledMessage, Seq, UserId } from "@hubbub/sdk";
import { createStore } from "@/lib/store.ts";
import { takeTyped, typeAhead } from "@/lib/typed-ahead.ts";

export type OpenDialog =
    | { kind: "new-community" | "join" | "directory" | "new-direct" | "status" | "switcher" | "help" }
    | { kind: "new-room"; community: CommunityId; category?: string }
    | { kind: "category-permissions"; community: CommunityId; category: string; rooms: readonly RoomId[] }
    | { kind: "claim"; community: CommunityId; user: UserId }
    | { kind: "report-direct"; user: UserId }
    | { kind: "invite" | "leave" | "welcome" | "community-profile"; community: CommunityId }
    | { kind: "room-settings" | "add-people" | "rename-group" | "new-poll" | "post-tags"; room: RoomId }
    | { kind: "forward" | "remind"; room: RoomId; seq: Seq }
    | { kind: "schedule"; room: RoomId; text: string; scheduled?: ScheduledMessage }
    | { kind: "roles" | "nickname"; community: CommunityId; member: Member }
    | {
          kind: "sanction";
          community: CommunityId;
          user: UserId;
          action: "warn" | "timeout" | "kick" | "ban";
          messages?: readonly { room: RoomId; seq: Seq; text: string }[];
          reports?: readonly string[];
      }
    | { kind: "member-history"; community: CommunityId; user: UserId }
    | { kind: "new-category"; community: CommunityId }
    | { kind: "rename-category"; community: CommunityId; category: string }
    | { kind: "report"; community: CommunityId; user: UserId; message?: { room: RoomId; seq: Seq } };

export const openedDialog = createStore<OpenDialog | null>(null);

/** Opens a dialog, and buffers keys for it while it loads. */
export function openDialog(dialog: OpenDialog | null): void {
    if (dialog) typeAhead();
    else takeTyped();
    openedDialog.set(dialog);
}
