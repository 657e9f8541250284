import { type Device, listDevices, signOutDevice, signOutOthers } from "@hubbub/sdk";
import { Monitor, Smartphone, Terminal } from "lucide-react";
import { useState } from "react";
import { agoOf } from "@/lib/ago.ts";
import { client } from "@/lib/client.ts";
import { momentOf, shortDateOf } from "@/lib/format.ts";
import { LiveText } from "@/lib/live-text.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Badge, Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { toast } from "@/ui/toasts.tsx";
import { deviceLabel } from "./device-label.ts";

const ICONS = { computer: <Monitor size={20} />, phone: <Smartphone size={20} />, program: <Terminal size={20} /> };

export function Devices() {
    const { value, refusal, reload, change } = useLoaded("devices", () => listDevices(client.api), 30_000);
    const [confirming, setConfirming] = useState<Device | "others" | null>(null);
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;

    // Tokens for programs have a page of their own.
    const devices = value.filter((device) => !device.token);
    const others = devices.filter((device) => !device.current);
    const sorted = [...devices.filter((device) => device.current), ...others];
    return (
        <>
            <Panel
                action={
                    others.length > 1 && (
                        <Button onClick={() => setConfirming("others")}>{text("devices.signOutOthers")}</Button>
                    )
                }
            >
                {sorted.map((device) => (
                    <DeviceRow key={device.id} device={device} onSignOut={() => setConfirming(device)} />
                ))}
            </Panel>
            {confirming === "others" && (
                <Confirm
                    title={text("devices.signOutOthers")}
                    action={text("devices.signOut")}
                    isDanger
                    run={async () => {
                        await signOutOthers(client.api);
                        change((known) => known.filter((device) => device.current));
                        toast(text("devices.doneOthers"));
                    }}
                    onClose={() => setConfirming(null)}
                >
                    <p>{text("devices.signOutOthersAsk", { count: others.length })}</p>
                </Confirm>
            )}
            {confirming && confirming !== "others" && (
                <Confirm
                    title={text("devices.signOutOf", { device: labelOf(confirming).name })}
                    action={text("devices.signOut")}
                    isDanger
                    run={async () => {
                        await signOutDevice(client.api, confirming.id);
                        change((known) => known.filter((device) => device.id !== confirming.id));
                        toast(text("devices.done", { device: labelOf(confirming).name }));
                    }}
                    onClose={() => setConfirming(null)}
                >
                    <p>
                        <LiveText words={() => whereOf(confirming)} />
                    </p>
                </Confirm>
            )}
        </>
    );
}

const labelOf = (device: Device) => deviceLabel(device.device, device.current ? navigator.userAgent : undefined);

const whereOf = (device: Device): string =>
    [
        device.address,
        text("devices.used", { ago: agoOf(device.used_at) }),
        text("devices.since", { date: shortDateOf(device.created_at) }),
    ]
        .filter(Boolean)
        .join(" · ");

function DeviceRow({ device, onSignOut }: { device: Device; onSignOut: () => void }) {
    const { name, kind } = labelOf(device);
    return (
        <Row
            icon={ICONS[kind]}
            title={
                <>
                    {name}
                    {device.current && <Badge kind="accent">{text("devices.this")}</Badge>}
                </>
            }
            hint={
                <span title={momentOf(device.used_at)}>
                    <LiveText words={() => whereOf(device)} />
                </span>
            }
        >
            {!device.current && (
                <Button kind="quiet" onClick={onSignOut} aria-label={text("devices.signOutOf", { device: name })}>
                    {text("devices.signOut")}
                </Button>
            )}
        </Row>
    );
}
