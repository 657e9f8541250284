import { asRefusal, type OpenCommunity } from "@hubbub/sdk";
import { useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { useCommunities } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { Button } from "@/ui/button.tsx";
import { join } from "./join-community.ts";
import css from "./open-communities.module.css";

interface OpenCommunitiesProps {
    items: readonly OpenCommunity[];
    /** Called just before one of them is opened. */
    onEnter?: () => void;
}

/** Open communities, each with a button that joins or opens it. */
export function OpenCommunities({ items, onEnter }: OpenCommunitiesProps) {
    return (
        <ul className={css.list} aria-label={text("directory.title")}>
            {items.map((community) => (
                <Item key={community.id} community={community} onEnter={onEnter} />
            ))}
        </ul>
    );
}

function Item({ community, onEnter }: { community: OpenCommunity; onEnter: (() => void) | undefined }) {
    const { id, name, description, member_count } = community;
    const isMember = useCommunities().has(id);
    const [busy, setBusy] = useState(false);
    const [errorText, setErrorText] = useState("");
    const enter = async () => {
        setBusy(true);
        try {
            if (!isMember) await join(id);
            onEnter?.();
            navigate(routes.community(id));
        } catch (error) {
            const refusal = asRefusal(error);
            setErrorText(refusal.code === "not_found" ? text("directory.closed") : errorMessage(refusal));
            setBusy(false);
        }
    };
    return (
        <li>
            <Avatar id={id} name={name} size={36} />
            <div className={css.words}>
                <p className={css.name}>
                    <bdi>{name}</bdi> <small>{text("people.memberCount", { count: member_count })}</small>
                </p>
                {description && (
                    <p className={css.about} dir="auto">
                        {description}
                    </p>
                )}
                {errorText && <p role="alert">{errorText}</p>}
            </div>
            <Button
                busy={busy}
                aria-label={text(isMember ? "directory.openOne" : "directory.joinOne", { name })}
                onClick={() => void enter()}
            >
                {text(isMember ? "directory.open" : "dialogs.joinYes")}
            </Button>
        </li>
    );
}
