import type { CommunityId } from "@hubbub/sdk";
import { Crown, DoorOpen, Link2, SlidersHorizontal, UsersRound } from "lucide-react";
import type { ComponentType, ReactNode } from "react";
import { useCommunities, useConnection, useMe } from "@/lib/client.ts";
import { useRights } from "@/lib/rights.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { SidePage } from "@/parts/side-page/side-page.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import { Empty, Loading } from "@/ui/states.tsx";
import { Invites } from "./invites.tsx";
import { Members } from "./members.tsx";
import { Overview } from "./overview.tsx";
import { Ownership } from "./ownership.tsx";
import { Rooms } from "./rooms.tsx";
import type { CommunityRights, SectionProps } from "./section-props.ts";

interface Section {
    view: ComponentType<SectionProps>;
    icon: ReactNode;
    isFor: (rights: CommunityRights) => boolean;
}

const SECTIONS = {
    overview: { view: Overview, icon: <SlidersHorizontal />, isFor: () => true },
    rooms: { view: Rooms, icon: <DoorOpen />, isFor: ({ may }) => may("manageRoom") },
    members: { view: Members, icon: <UsersRound />, isFor: () => true },
    invites: { view: Invites, icon: <Link2 />, isFor: ({ may }) => may("invite") || may("manageInvites") },
    ownership: { view: Ownership, icon: <Crown />, isFor: ({ isOwner }) => isOwner },
} satisfies Record<string, Section>;
const NAMES = Object.keys(SECTIONS) as (keyof typeof SECTIONS)[];

/** A community's settings, limited to the sections that the person has the rights for. */
export default function CommunitySettings({ id, section: asked }: { id: CommunityId; section: string }) {
    const community = useCommunities().get(id);
    const { phase } = useConnection();
    const me = useMe()?.id;
    const rights = { isOwner: community?.owner === me, may: useRights({ community: id }) };
    if (!community) return phase === "ready" ? <Empty title={text("community.gone")} /> : <Loading />;
    const offered = NAMES.filter((section) => SECTIONS[section].isFor(rights));
    const name = offered.find((section) => section === asked) ?? "overview";
    const View = SECTIONS[name].view;
    return (
        <SidePage
            title={community.name}
            picture={<Avatar id={id} name={community.name} size={32} />}
            root={routes.communitySettings(id)}
            section={name}
            lead={text(`community.${name}Lead`)}
            groups={[
                {
                    items: offered.map((section) => ({
                        section,
                        icon: SECTIONS[section].icon,
                        label: text(`community.${section}`),
                    })),
                },
            ]}
        >
            <View key={`${id} ${name}`} id={id} rights={rights} />
        </SidePage>
    );
}
