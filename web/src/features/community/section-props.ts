import type { CommunityId } from "@hubbub/sdk";
import type { May } from "@/lib/permissions.ts";

export interface CommunityPermissions {
    isOwner: boolean;
    may: May;
}

/** The props of each section of a community's settings. */
export interface SectionProps {
    id: CommunityId;
    permissions: CommunityPermissions;
}
