import type { CommunityId } from "@hubbub/sdk";
import type { CommunityRights } from "./use-community-rights.ts";

/** The props of each section of a community's settings. */
export interface SectionProps {
    id: CommunityId;
    rights: CommunityRights;
}
