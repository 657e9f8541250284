import { deleteCommunity, handOverCommunity, type User } from "@hubbub/sdk";
import { useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { client, useCommunities } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { PeoplePicker } from "@/parts/person/people-picker.tsx";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./community.module.css";
import type { SectionProps } from "./section-props.ts";

export function Ownership({ id }: SectionProps) {
    const name = useCommunities().get(id)?.name ?? "";
    const [chosen, choose] = useState<readonly User[]>([]);
    const [confirming, setConfirming] = useState<"hand-over" | "delete" | null>(null);
    const next = chosen[0];
    const close = () => setConfirming(null);
    return (
        <>
            <Panel title={text("ownership.handOver")} hint={text("ownership.handOverHint")}>
                <div className={css.pick}>
                    <PeoplePicker
                        label={text("ownership.next")}
                        communities={[id]}
                        chosen={chosen}
                        onChange={choose}
                        max={1}
                    />
                    <Button disabled={!next} onClick={() => setConfirming("hand-over")}>
                        {next ? text("ownership.handOverTo", { name: next.display }) : text("ownership.handOver")}
                    </Button>
                </div>
            </Panel>
            <Panel isDanger>
                <Row title={text("ownership.delete")} hint={text("ownership.deleteHint")}>
                    <Button kind="danger" onClick={() => setConfirming("delete")}>
                        {text("ownership.deleteAction")}
                    </Button>
                </Row>
            </Panel>
            {confirming === "hand-over" && next && (
                <Confirm
                    title={text("ownership.handOverTo", { name: next.display })}
                    action={text("ownership.handOver")}
                    isDanger
                    typed={name}
                    run={async () => {
                        await handOverCommunity(client.api, id, next.id);
                        await client.directory.read(id);
                        toast(text("ownership.done", { name: next.display, community: name }));
                        navigate(routes.communitySettings(id, "overview"), { replace: true });
                    }}
                    onClose={close}
                >
                    <p>{text("ownership.handOverAsk", { name: next.display, community: name })}</p>
                </Confirm>
            )}
            {confirming === "delete" && (
                <Confirm
                    title={text("ownership.delete")}
                    action={text("ownership.deleteAction")}
                    isDanger
                    typed={name}
                    run={async () => {
                        await deleteCommunity(client.api, id);
                        navigate(routes.home, { replace: true });
                        client.directory.forget(id);
                        toast(text("ownership.deleted", { community: name }));
                    }}
                    onClose={close}
                >
                    <p>{text("ownership.deleteHint")}</p>
                </Confirm>
            )}
        </>
    );
}
