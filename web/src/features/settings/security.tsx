import type { RecoveryCodes, SignInMethods, TotpEnrollment } from "@hubbub/sdk";
import {
    disableTotp,
    enrollTotp,
    linkIdentity,
    removePasskey,
    renewRecoveryCodes,
    signInMethods,
    unlinkIdentity,
} from "@hubbub/sdk";
import { useState } from "react";
import { agoOf } from "@/lib/ago.ts";
import { client, useMe } from "@/lib/client.ts";
import { deviceName } from "@/lib/device.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { canUsePasskeys, createPasskey } from "@/parts/account/passkeys.ts";
import { useSignInOptions } from "@/parts/account/sign-in-options.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Badge, Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { AppDialog, CodesDialog } from "./factor-dialogs.tsx";
import { useConfirmation } from "./use-confirmation.tsx";

/** Second factors, and accounts at other providers. */
export function Security() {
    const { value, refusal, reload } = useLoaded("methods", () => signInMethods(client.api));
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    return <Methods methods={value} reload={reload} />;
}

function Methods({ methods, reload }: { methods: SignInMethods; reload: () => Promise<void> }) {
    const [me, { providers }] = [useMe(), useSignInOptions()];
    const { guarded, dialog } = useConfirmation(methods.password);
    const [enrollment, setEnrollment] = useState<TotpEnrollment | null>(null);
    const [codes, setCodes] = useState<string[]>([]);
    const [removal, setRemoval] = useState<{ title: string; action: () => Promise<unknown> } | null>(null);
    const hasFactor = methods.totp || methods.passkeys.length > 0;
    const showCodes = ({ recovery_codes }: RecoveryCodes) => {
        setCodes(recovery_codes);
        void reload();
    };
    const button = (label: string, action: () => Promise<unknown>) => (
        <Button onClick={() => attempt(guarded(action))}>{label}</Button>
    );
    const remove = (name: string, action: () => Promise<unknown>) => {
        const title = text("security.removeOf", { name });
        return (
            <Button kind="quiet" aria-label={title} onClick={() => setRemoval({ title, action })}>
                {text("security.remove")}
            </Button>
        );
    };
    const needs = methods.required_by.map(({ role, community }) =>
        text(hasFactor ? "factors.required" : "factors.suspended", { role, community }),
    );
    return (
        <>
            <Panel title={text("factors.title")} hint={[text("factors.hint"), ...needs].join(" ")}>
                <Row
                    title={
                        <>
                            {text("factors.app")} {methods.totp && <Badge kind="ok">{text("factors.on")}</Badge>}
                        </>
                    }
                    hint={text("factors.appHint")}
                >
                    {methods.totp
                        ? remove(text("factors.app"), () => disableTotp(client.api))
                        : button(text("factors.setUp"), () => enrollTotp(client.api).then(setEnrollment))}
                </Row>
                <Row
                    title={text("passkeys.title")}
                    hint={text(canUsePasskeys() ? "passkeys.hint" : "passkeys.unavailable")}
                >
                    {me &&
                        canUsePasskeys() &&
                        button(text("passkeys.add"), () =>
                            createPasskey(me, deviceName(navigator.userAgent)).then(showCodes),
                        )}
                </Row>
                {methods.passkeys.map(({ id, name, used_at }) => (
                    <Row key={id} title={name} hint={text("passkeys.used", { ago: agoOf(used_at) })}>
                        {remove(name, () => removePasskey(client.api, id))}
                    </Row>
                ))}
                {hasFactor && (
                    <Row
                        title={text("factors.recovery")}
                        hint={text("factors.left", { number: methods.recovery_codes })}
                    >
                        {button(text("factors.renew"), () => renewRecoveryCodes(client.api).then(showCodes))}
                    </Row>
                )}
            </Panel>
            {providers.length + methods.identities.length > 0 && (
                <Panel title={text("providers.title")} hint={text("providers.hint")}>
                    {methods.identities.map(({ id, provider, account }) => (
                        <Row key={id} title={provider} hint={<bdi>{account}</bdi>}>
                            {remove(provider, () => unlinkIdentity(client.api, id))}
                        </Row>
                    ))}
                    {providers
                        .filter(({ label }) => methods.identities.every((one) => one.provider !== label))
                        .map(({ name, label }) => (
                            <Row key={name} title={label}>
                                {button(text("providers.link", { name: label }), async () =>
                                    location.assign((await linkIdentity(client.api, name)).url),
                                )}
                            </Row>
                        ))}
                </Panel>
            )}
            {removal && (
                <Confirm
                    title={removal.title}
                    action={text("security.remove")}
                    isDanger
                    run={() => guarded(() => removal.action().then(reload))}
                    onClose={() => setRemoval(null)}
                >
                    <p>{text("security.removeAsk")}</p>
                </Confirm>
            )}
            {enrollment && (
                <AppDialog enrollment={enrollment} onAdded={showCodes} onClose={() => setEnrollment(null)} />
            )}
            {!enrollment && codes.length > 0 && <CodesDialog codes={codes} onClose={() => setCodes([])} />}
            {dialog}
        </>
    );
}
