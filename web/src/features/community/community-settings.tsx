import { type CommunityId, importedPeople, type RoomEntry } from "@hubbub/sdk";
import {
    BookOpen,
    Bot,
    CircleHelp,
    Cpu,
    Crown,
    DoorOpen,
    Flag,
    Gavel,
    KeyRound,
    Link2,
    Paperclip,
    ScrollText,
    Shield,
    Siren,
    SlidersHorizontal,
    Smile,
    UserRoundCheck,
    UsersRound,
    Webhook,
} from "lucide-react";
import type { ComponentType, ReactNode } from "react";
import { client, useCommunities, useConnection, useMe } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { SidePage } from "@/parts/side-page/side-page.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import { Empty, Loading } from "@/ui/states.tsx";
import { Bots } from "./bots.tsx";
import { EmojiSettings } from "./emoji-settings.tsx";
import { FileSettings } from "./file-settings.tsx";
import { ImportedPeople } from "./imported-people.tsx";
import { Invites } from "./invites.tsx";
import { Members } from "./members/members.tsx";
import { AuditLog } from "./moderation/audit-log.tsx";
import { Automod } from "./moderation/automod.tsx";
import { Raid } from "./moderation/raid.tsx";
import { Reports } from "./moderation/reports.tsx";
import { Sanctions } from "./moderation/sanctions.tsx";
import { Overview } from "./overview.tsx";
import { Ownership } from "./ownership.tsx";
import { Explain } from "./roles/explain.tsx";
import { hasEditablePermissions, Permissions } from "./roles/permissions.tsx";
import { Roles } from "./roles/roles.tsx";
import { Rooms } from "./rooms.tsx";
import type { CommunityPermissions, SectionProps } from "./section-props.ts";
import { useCommunityRooms } from "./use-community-rooms.ts";
import { Webhooks } from "./webhooks.tsx";
import { WelcomeSettings } from "./welcome-settings.tsx";

interface Section {
    view: ComponentType<SectionProps>;
    icon: ReactNode;
    isFor: (permissions: CommunityPermissions, rooms: readonly RoomEntry[]) => boolean;
}

const SECTIONS = {
    overview: { view: Overview, icon: <SlidersHorizontal />, isFor: () => true },
    rooms: { view: Rooms, icon: <DoorOpen />, isFor: ({ may }) => may("manageRoom") },
    members: { view: Members, icon: <UsersRound />, isFor: () => true },
    invites: { view: Invites, icon: <Link2 />, isFor: ({ may }) => may("invite") || may("manageInvites") },
    welcome: { view: WelcomeSettings, icon: <BookOpen />, isFor: ({ may }) => may("manageCommunity") },
    emoji: { view: EmojiSettings, icon: <Smile />, isFor: ({ may }) => may("manageEmoji") },
    files: { view: FileSettings, icon: <Paperclip />, isFor: ({ may }) => may("manageCommunity") },
    people: { view: ImportedPeople, icon: <UserRoundCheck />, isFor: () => true },
    webhooks: { view: Webhooks, icon: <Webhook />, isFor: ({ may }) => may("manageWebhooks") },
    bots: { view: Bots, icon: <Cpu />, isFor: ({ may }) => may("manageWebhooks") },
    ownership: { view: Ownership, icon: <Crown />, isFor: ({ isOwner }) => isOwner },
    roles: { view: Roles, icon: <Shield />, isFor: ({ may }) => may("manageRoles") },
    permissions: {
        view: Permissions,
        icon: <KeyRound />,
        isFor: ({ may }, rooms) => may("manageRoles") || rooms.some(hasEditablePermissions),
    },
    explain: { view: Explain, icon: <CircleHelp />, isFor: () => true },
    reports: { view: Reports, icon: <Flag />, isFor: ({ may }) => may("manageMessages") },
    sanctions: { view: Sanctions, icon: <Gavel />, isFor: ({ may }) => may("ban") || may("timeout") },
    automod: { view: Automod, icon: <Bot />, isFor: ({ may }) => may("manageCommunity") },
    raid: { view: Raid, icon: <Siren />, isFor: ({ may }) => may("ban") },
    audit: { view: AuditLog, icon: <ScrollText />, isFor: ({ may }) => may("viewAudit") },
} satisfies Record<string, Section>;

const GROUPS = [
    {
        title: null,
        names: ["overview", "rooms", "members", "people", "invites", "welcome", "emoji", "files", "ownership"],
    },
    { title: "community.access", names: ["roles", "permissions", "explain"] },
    { title: "community.moderation", names: ["reports", "sanctions", "automod", "raid", "audit"] },
    { title: "community.integrations", names: ["webhooks", "bots"] },
] as const;

/** A community's settings, limited to the sections that the person has the permissions for. */
export default function CommunitySettings({ id, section: requested }: { id: CommunityId; section: string }) {
    const community = useCommunities().get(id);
    const { phase } = useConnection();
    const me = useMe()?.id;
    const permissions = { isOwner: community?.owner === me, may: usePermissions({ community: id }) };
    const rooms = useCommunityRooms(id);
    const hasImported = useLoaded(id, () => importedPeople(client.api, id, "")).value?.items.length;
    if (!community) return phase === "ready" ? <Empty title={text("community.gone")} /> : <Loading />;
    const groups = GROUPS.map(({ title, names }) => ({
        title,
        offered: names.filter(
            (section) =>
                SECTIONS[section].isFor(permissions, rooms) &&
                (section !== "people" || hasImported || requested === section),
        ),
    })).filter(({ offered }) => offered.length);
    const name = groups.flatMap(({ offered }) => offered).find((section) => section === requested) ?? "overview";
    const View = SECTIONS[name].view;
    return (
        <SidePage
            title={community.name}
            picture={<Avatar id={id} name={community.name} size={32} />}
            root={routes.communitySettings(id)}
            section={name}
            isWide={name === "members"}
            lead={text(`community.${name}Lead`)}
            groups={groups.map(({ title, offered }) => ({
                ...(title && { title: text(title) }),
                items: offered.map((section) => ({
                    section,
                    icon: SECTIONS[section].icon,
                    label: text(`community.${section}`),
                })),
            }))}
        >
            <View key={`${id} ${name}`} id={id} permissions={permissions} />
        </SidePage>
    );
}
