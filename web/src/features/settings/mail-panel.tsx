import { changeMailSettings, mailSettings, sendConfirmation } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { language } from "@/lib/text/language.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Switch } from "@/ui/switch.tsx";
import { toast } from "@/ui/toasts.tsx";
import { useConfirmation } from "./use-confirmation.tsx";

/** Whether the account's address is confirmed, and gets digests. Nothing on a server that sends no mail. */
export function MailPanel({ email }: { email: string }) {
    const { value, change } = useLoaded(email, () => mailSettings(client.api), 30_000);
    const { guarded, dialog } = useConfirmation();
    if (!value?.available) return null;
    const send = () =>
        sendConfirmation(client.api, language()).then(() => toast(text("mail.sent", { address: email })));
    const setDigests = async (digests: boolean) => {
        const changed = await changeMailSettings(client.api, { digests, language: language() });
        change(() => changed);
    };
    return (
        <Panel title={text("mail.title")}>
            {value.confirmed ? (
                <Switch
                    label={text("mail.digests")}
                    hint={text("mail.digestsHint", { address: email })}
                    checked={value.digests}
                    onChange={(event) => attempt(setDigests(event.currentTarget.checked))}
                />
            ) : (
                <Row title={text("mail.unconfirmed")} hint={text("mail.unconfirmedHint")}>
                    <Button onClick={() => attempt(guarded(send))}>{text("mail.send")}</Button>
                </Row>
            )}
            {dialog}
        </Panel>
    );
}
