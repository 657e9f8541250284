import { asRefusal, type Me } from "@hubbub/sdk";
import { Settings, SmilePlus, X } from "lucide-react";
import { useEffect } from "react";
import { useLocation } from "wouter";
import { useMe, usePresence } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import {
    type MyStatus,
    receiveInvisible,
    receiveMyStatus,
    setMyStatus,
    useMyStatus,
} from "@/parts/person/my-status.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { IconButton } from "@/ui/button.tsx";
import { Menu } from "@/ui/menu.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./my-card.module.css";
import { StatusMark } from "./status-mark.tsx";

const STATUSES = ["online", "idle", "dnd", "invisible"] as const;

/** The person's own name and status, with a link to their settings. */
export function MyCard() {
    const me = useMe();
    return me ? <Card id={me.id} name={me.display} /> : <div className={css.card} />;
}

function Card({ id, name }: { id: string; name: string }) {
    const [, navigate] = useLocation();
    const presence = usePresence(id);
    const { status, text: words, emoji } = useMyStatus();
    const isInvisible = (useMe() as Me | null)?.invisible;
    useEffect(() => {
        if (isInvisible) receiveInvisible();
    }, [isInvisible]);
    useEffect(() => {
        if (presence) receiveMyStatus(presence);
    }, [presence]);
    const change = (to: Partial<MyStatus>) => {
        setMyStatus(to).catch((error) => toast(errorMessage(asRefusal(error))));
    };
    const hasWords = Boolean(words || emoji);
    const line = hasWords ? `${emoji} ${words}`.trim() : text(`status.${status}`);
    const items = [
        ...STATUSES.map((one) => ({
            label: text(`status.${one}`),
            icon: <StatusMark status={one} />,
            checked: one === status,
            run: () => change({ status: one }),
        })),
        null,
        {
            label: text(hasWords ? "people.statusChange" : "people.statusSet"),
            icon: <SmilePlus size={16} />,
            run: () => openDialog({ kind: "status" }),
        },
        hasWords && {
            label: text("people.statusClear"),
            icon: <X size={16} />,
            run: () => change({ text: "", emoji: "" }),
        },
    ];
    return (
        <div className={css.card}>
            <Menu
                align="start"
                label={text("people.status")}
                items={items.filter((item) => item !== false)}
                trigger={(props) => (
                    <button type="button" className={css.me} {...props}>
                        <Avatar id={id} name={name} size={32} status={status} />
                        <span className={css.words}>
                            <b>{name}</b>
                            <small>{line}</small>
                        </span>
                    </button>
                )}
            />
            <IconButton
                label={text("people.settings")}
                icon={<Settings size={18} />}
                onClick={() => navigate(routes.settings())}
            />
        </div>
    );
}
