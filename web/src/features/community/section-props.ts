import type { CommunityId } from "@hubbub/sdk";
import type { May } from "@/lib/rights.ts";

export interface CommunityRights {
    isOwner: boolean;
    may: May;
}

/** The props of each section of a community's settings. */
export interface SectionProps {
    id: CommunityId;
    rights: CommunityRights;
}
