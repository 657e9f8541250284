import { Refusal, testPush } from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { canPush, isPushOn, turnPushOff, turnPushOn } from "@/parts/room/web-push.ts";
import { Button } from "@/ui/button.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Switch } from "@/ui/switch.tsx";

/** Turns Web Push on and off for this browser, and tests it. */
export function PushSettings() {
    const { value: isOn = false, reload } = useLoaded("push", isPushOn);
    const [note, setNote] = useState("");
    const [isBusy, setBusy] = useState(false);
    const run = async (step: () => Promise<string>) => {
        setBusy(true);
        setNote(
            await step().catch((error: Error) =>
                error instanceof Refusal ? error.message : text("push.browserFailed", { reason: error.message }),
            ),
        );
        await reload();
        setBusy(false);
    };
    const turn = (on: boolean) => run(() => (on ? turnPushOn() : turnPushOff()).then(() => ""));
    const test = () =>
        run(async () => {
            const { problem } = await testPush(client.api);
            return problem ? text("push.failed", { reason: problem }) : text("push.sent");
        });
    return (
        <Panel>
            <Switch
                label={text("push.label")}
                hint={text(canPush() ? "push.hint" : "push.unsupported")}
                checked={isOn}
                disabled={!canPush() || isBusy}
                onChange={(event) => void turn(event.currentTarget.checked)}
            />
            {(isOn || note) && (
                <Row title="" hint={<span role="status">{note || text("push.testHint")}</span>}>
                    {isOn && (
                        <Button busy={isBusy} onClick={() => void test()}>
                            {text("push.test")}
                        </Button>
                    )}
                </Row>
            )}
        </Panel>
    );
}
