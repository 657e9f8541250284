import { type CommunityId, readFileUsage } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { sizeOf } from "./size.ts";

/** The storage used by a community's files, or else by the user's. */
export function Usage({ community }: { community?: CommunityId }) {
    const { value, refusal, reload } = useLoaded(community ?? "", () => readFileUsage(client.api, community));
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    const { used, quota, size_max } = value;
    const title = quota
        ? text("files.usedOf", { used: sizeOf(used), quota: sizeOf(quota) })
        : text("files.used", { used: sizeOf(used) });
    return (
        <Panel>
            <Row title={title} hint={text("files.largest", { size: sizeOf(size_max) })}>
                {!!quota && <meter value={used} max={quota} high={quota * 0.9} aria-label={title} />}
            </Row>
        </Panel>
    );
}
