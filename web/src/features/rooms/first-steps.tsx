import type { Community } from "@hubbub/sdk";
import { PenLine, Settings, UserPlus } from "lucide-react";
import { useLocation } from "wouter";
import { focusRoomComposer } from "@/lib/focus-composer.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { Button } from "@/ui/button.tsx";
import css from "./first-steps.module.css";

/** First steps for a new community, shown while its room has no messages. */
export default function FirstSteps({ community: { id, name } }: { community: Community }) {
    const [, navigate] = useLocation();
    const steps = [
        { key: "invite", icon: <UserPlus size={20} />, run: () => openDialog({ kind: "invite", community: id }) },
        { key: "name", icon: <Settings size={20} />, run: () => navigate(routes.communitySettings(id)) },
        { key: "write", icon: <PenLine size={20} />, run: focusRoomComposer },
    ] as const;
    return (
        <div className={css.page}>
            <Avatar id={id} name={name} size={80} />
            <h2>{text("first.title", { name })}</h2>
            <p>{text("first.note")}</p>
            <ul>
                {steps.map(({ key, icon, run }) => (
                    <li key={key}>
                        <span className={css.icon}>{icon}</span>
                        <div>
                            <h3>{text(`first.${key}`)}</h3>
                            <p>{text(`first.${key}Note`)}</p>
                        </div>
                        <Button kind={key === "invite" ? "primary" : "plain"} onClick={run}>
                            {text(`first.${key}Do`)}
                        </Button>
                    </li>
                ))}
            </ul>
        </div>
    );
}
