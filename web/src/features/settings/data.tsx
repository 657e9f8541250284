import { eraseAccount, signInMethods } from "@hubbub/sdk";
import { useState } from "react";
import { client, useMe } from "@/lib/client.ts";
import { signOut } from "@/lib/sign-out.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { PasswordField } from "@/ui/password-field.tsx";
import { Switch } from "@/ui/switch.tsx";

/** The browser downloads the file itself, with the session's cookie, which this renews first. */
async function download(): Promise<void> {
    await client.api.token(true);
    Object.assign(document.createElement("a"), { href: "/v1/users/@me/export", download: "" }).click();
}

export function Data() {
    const [isAsking, setAsking] = useState(false);
    const hasPassword = useLoaded("methods", () => signInMethods(client.api)).value?.password ?? true;
    const name = useMe()?.name ?? "";
    return (
        <>
            <Panel>
                <Row title={text("data.download")} hint={text("data.downloadHint")}>
                    <Button onClick={() => attempt(download())}>{text("claims.download")}</Button>
                </Row>
            </Panel>
            <Panel isDanger>
                <Row title={text("data.erase")} hint={text("data.eraseHint")}>
                    <Button kind="danger" onClick={() => setAsking(true)}>
                        {text("data.eraseAction")}
                    </Button>
                </Row>
            </Panel>
            {isAsking && (
                <Confirm
                    title={text("data.erase")}
                    action={text("data.eraseAction")}
                    isDanger
                    typed={name}
                    run={({ password = "", messages }) => eraseAccount(client.api, password, !!messages).then(signOut)}
                    onClose={() => setAsking(false)}
                >
                    {(errors) => (
                        <>
                            <Switch name="messages" label={text("data.messages")} hint={text("data.messagesHint")} />
                            {hasPassword && (
                                <PasswordField
                                    name="password"
                                    label={text("signIn.password")}
                                    error={errors.password}
                                    autoComplete="current-password"
                                    required
                                />
                            )}
                        </>
                    )}
                </Confirm>
            )}
        </>
    );
}
