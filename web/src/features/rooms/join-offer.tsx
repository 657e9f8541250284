import { asRefusal, type Community, type CommunityId, previewCommunity, type RoomId } from "@hubbub/sdk";
import { useState } from "react";
import { Link } from "wouter";
import { client, useCommunities } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { usePageTitle } from "@/lib/page-title.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { Button } from "@/ui/button.tsx";
import { Empty, Failed, Loading } from "@/ui/states.tsx";
import css from "./first-steps.module.css";
import { join } from "./join-community.ts";

interface JoinOfferProps {
    /** The community, room or thread that the URL names. */
    id: CommunityId | RoomId;
    /** What to say if it is not part of an open community. */
    otherwise: string;
    /** The reader has just left or been removed. The page says so first and links to the offer. */
    isLost?: boolean;
}

/** For a URL that the reader cannot open: offers to join, if it belongs to an open community. */
export default function JoinOffer({ id, otherwise, isLost = false }: JoinOfferProps) {
    const { value, refusal, reload } = useLoaded(id, () => previewCommunity(client.api, id));
    const communities = useCommunities();
    // A member who cannot see a room gains nothing by joining. Someone who joins here keeps the offer until it opens.
    const [joinedBefore] = useState(communities);
    const isOfNoUse = value && joinedBefore.has(value.id) && communities.has(value.id);
    return (
        <main className={css.page}>
            {refusal?.code === "not_found" || isOfNoUse || isLost ? (
                <Empty title={otherwise}>
                    {value && !communities.has(value.id) && <Link href={routes.community(value.id)}>{value.name}</Link>}
                    <Link href={routes.home}>{text("shell.goHome")}</Link>
                </Empty>
            ) : value ? (
                <Offer community={value} onClosed={reload} />
            ) : refusal ? (
                <Failed refusal={refusal} onRetry={reload} />
            ) : (
                <Loading />
            )}
        </main>
    );
}

function Offer({ community, onClosed }: { community: Community; onClosed: () => void }) {
    const { id, name, description, member_count } = community;
    const [busy, setBusy] = useState(false);
    const [errorText, setErrorText] = useState("");
    usePageTitle(name);
    const accept = async () => {
        setBusy(true);
        try {
            await join(id);
        } catch (error) {
            const refusal = asRefusal(error);
            if (refusal.code === "not_found") onClosed();
            else setErrorText(errorMessage(refusal));
        }
        setBusy(false);
    };
    return (
        <>
            <Avatar id={id} name={name} size={80} />
            <h1 dir="auto">{name}</h1>
            {description && <p dir="auto">{description}</p>}
            <p>{text("directory.facts", { count: member_count })}</p>
            <div className={css.actions}>
                <Button kind="primary" busy={busy} onClick={() => void accept()}>
                    {text("directory.joinOne", { name })}
                </Button>
                {errorText && <p role="alert">{errorText}</p>}
                <Link href={routes.home}>{text("shell.goHome")}</Link>
            </div>
        </>
    );
}
