/** Page-wide notices, each one sentence with an action. */

import { useEffect, useState } from "react";
import { useChosen } from "@/features/rooms/chosen-community.ts";
import { client, useConnection } from "@/lib/client.ts";
import { isKept } from "@/lib/storage.ts";
import { text } from "@/lib/text/text.ts";
import { useIsStoreAway } from "@/lib/use-is-store-away.ts";
import { ModerationBanners } from "@/parts/moderation/banners.tsx";
import css from "./banners.module.css";

/** Most connections recover before a banner is worth showing. */
const BANNER_DELAY_MS = 2_000;
/** After this delay, plus up to as much at random, check whether only the WebSocket is blocked. */
const PROBE_DELAY_MS = 15_000;
/** A WebSocket that is not blocked has opened by then. */
const OPEN_MS_MAX = 5_000;
/** When the page was last connected, by `performance.now()`. It starts disconnected. */
let connectedAt = 0;

export default function Banners() {
    const isLost = useIsLost();
    const isStoreAway = useIsStoreAway(isLost);
    const isBlocked = useIsBlocked(isLost && !isStoreAway);
    const { isOutdated } = useConnection();
    const [isForgetful, setForgetful] = useState(() => !isKept());
    return (
        <div role="status" className={css.banners}>
            <ModerationBanners community={useChosen()} />
            {isLost ? (
                <Banner
                    words={text(isStoreAway ? "banners.storeAway" : isBlocked ? "banners.blocked" : "banners.lost")}
                    action={text("common.retry")}
                    run={() => client.wake()}
                />
            ) : isOutdated ? (
                <Banner words={text("banners.outdated")} action={text("shell.reload")} run={() => location.reload()} />
            ) : (
                isForgetful && (
                    <Banner
                        words={text("banners.forgetful")}
                        action={text("common.close")}
                        run={() => setForgetful(false)}
                    />
                )
            )}
        </div>
    );
}

function Banner({ words, action, run }: { words: string; action: string; run: () => void }) {
    return (
        <p>
            {words}
            <button type="button" onClick={run}>
                {action}
            </button>
        </p>
    );
}

function useIsLost(): boolean {
    const { phase } = useConnection();
    const [isLost, setLost] = useState(false);
    const isReady = phase === "ready";
    useEffect(() => {
        if (!isReady) {
            const timer = setTimeout(() => setLost(true), connectedAt + BANNER_DELAY_MS - performance.now());
            return () => clearTimeout(timer);
        }
        setLost(false);
        return () => {
            connectedAt = performance.now();
        };
    }, [isReady]);
    return isLost;
}

/** Whether the server answers while its WebSocket does not open. Many proxies must be configured to pass it. */
function useIsBlocked(isLost: boolean): boolean {
    const [isBlocked, setBlocked] = useState(false);
    useEffect(() => {
        if (!isLost) return setBlocked(false);
        let timer: ReturnType<typeof setTimeout>;
        const probe = async () => {
            const isThere = await fetch("/v1/.well-known/jwks.json").then(
                ({ ok }) => ok,
                () => false,
            );
            if (isThere) client.wake();
            // Connecting in the meantime cancels this timer.
            timer = isThere ? setTimeout(() => setBlocked(true), OPEN_MS_MAX) : lookLater();
        };
        const lookLater = () => setTimeout(probe, PROBE_DELAY_MS * (1 + Math.random()));
        timer = lookLater();
        return () => clearTimeout(timer);
    }, [isLost]);
    return isBlocked;
}
