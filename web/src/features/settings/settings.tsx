import {
    Ban,
    Bell,
    Download,
    Keyboard,
    KeyRound,
    LogOut,
    MonitorSmartphone,
    Palette,
    Paperclip,
    Server,
    ShieldCheck,
    Terminal,
    UserRound,
} from "lucide-react";
import type { ComponentType } from "react";
import { Link } from "wouter";
import { useMe } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { signOut } from "@/lib/sign-out.ts";
import { text } from "@/lib/text/text.ts";
import { forgetDrafts } from "@/lib/use-form-draft.ts";
import { type SideItem, SidePage } from "@/parts/side-page/side-page.tsx";
import { Appearance } from "./appearance.tsx";
import { Blocks } from "./blocks.tsx";
import { Data } from "./data.tsx";
import { Devices } from "./devices.tsx";
import { Files } from "./files.tsx";
import { Notifications } from "./notifications.tsx";
import { Password } from "./password.tsx";
import { Profile } from "./profile.tsx";
import { Security } from "./security.tsx";
import css from "./settings.module.css";
import { Shortcuts } from "./shortcuts.tsx";
import { Tokens } from "./tokens.tsx";

const SECTIONS = {
    profile: Profile,
    password: Password,
    security: Security,
    devices: Devices,
    tokens: Tokens,
    blocks: Blocks,
    files: Files,
    data: Data,
    appearance: Appearance,
    notifications: Notifications,
    shortcuts: Shortcuts,
} satisfies Record<string, ComponentType>;
type SectionName = keyof typeof SECTIONS;

/** Personal settings, for the account and for this browser. */
export default function Settings({ section: requested }: { section: string }) {
    const me = useMe();
    const section = Object.hasOwn(SECTIONS, requested) ? (requested as SectionName) : "profile";
    const Section = SECTIONS[section];
    const item = (name: SectionName, icon: SideItem["icon"]): SideItem => ({
        section: name,
        label: text(`settings.${name}`),
        icon,
    });
    return (
        <SidePage
            title={text("settings.title")}
            root={routes.settings()}
            section={section}
            lead={text(`${section}.lead`)}
            groups={[
                {
                    title: text("settings.account"),
                    items: [
                        item("profile", <UserRound />),
                        item("password", <KeyRound />),
                        item("security", <ShieldCheck />),
                        item("devices", <MonitorSmartphone />),
                        item("tokens", <Terminal />),
                        item("blocks", <Ban />),
                        item("files", <Paperclip />),
                        item("data", <Download />),
                    ],
                },
                {
                    title: text("settings.browser"),
                    items: [
                        item("appearance", <Palette />),
                        item("notifications", <Bell />),
                        item("shortcuts", <Keyboard />),
                    ],
                },
            ]}
            footer={
                <>
                    {me && "owner" in me && me.owner && (
                        <Link href={routes.operator()} className={css.more}>
                            <Server size={18} />
                            {text("settings.operator")}
                        </Link>
                    )}
                    <button
                        type="button"
                        className={css.more}
                        onClick={() => {
                            forgetDrafts();
                            void signOut();
                        }}
                    >
                        <LogOut size={18} />
                        {text("settings.signOut")}
                    </button>
                    <a href="/licences.txt" target="_blank" rel="noopener" className={css.licences}>
                        {text("settings.licences")}
                    </a>
                </>
            }
        >
            <Section key={section} />
        </SidePage>
    );
}
