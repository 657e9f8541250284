import { useState } from "react";
import { useRooms } from "@/lib/client.ts";
import { type Level, useLevels } from "@/lib/notification-levels.ts";
import { setPreferences, usePreferences } from "@/lib/preferences.ts";
import { text } from "@/lib/text/text.ts";
import { setLevel } from "@/parts/room/sync-levels.ts";
import { turnPushOff } from "@/parts/room/web-push.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Switch } from "@/ui/switch.tsx";
import css from "./appearance.module.css";
import { KeywordSettings } from "./keyword-settings.tsx";
import { PushSettings } from "./push-settings.tsx";

const LEVELS: readonly Level[] = ["all", "mentions", "none"];

export function Notifications() {
    const isSupported = "Notification" in window && isSecureContext;
    const [permission, setPermission] = useState(isSupported ? Notification.permission : "denied");
    const isOn = usePreferences().notify && permission === "granted";

    const turn = async (on: boolean) => {
        // Browsers ask only after a click such as this one.
        const answer = on && permission === "default" ? await Notification.requestPermission() : permission;
        setPermission(answer);
        setPreferences({ notify: on && answer === "granted" });
        if (!on) attempt(turnPushOff());
    };
    const hint = !isSupported
        ? text("notifications.unsupported")
        : permission === "denied"
          ? text("notifications.blocked", { host: location.host })
          : text("notifications.showHint");
    return (
        <>
            <Panel>
                <Switch
                    label={text("notifications.show")}
                    hint={hint}
                    checked={isOn}
                    disabled={permission === "denied"}
                    onChange={(event) => void turn(event.currentTarget.checked)}
                />
                {isOn && (
                    <Row title="" hint={text("notifications.sample")}>
                        <Button onClick={showOne}>{text("notifications.try")}</Button>
                    </Row>
                )}
            </Panel>
            {isOn && <PushSettings />}
            <KeywordSettings />
            <RoomLevels />
        </>
    );
}

function showOne(): void {
    try {
        new Notification("Hubbub", { body: text("notifications.sample"), icon: "/icon.svg", tag: "sample" });
    } catch {
        // Android shows notifications only from a service worker.
        void navigator.serviceWorker?.ready.then((worker) =>
            worker.showNotification("Hubbub", { body: text("notifications.sample"), tag: "sample" }),
        );
    }
}

function RoomLevels() {
    const levels = useLevels();
    const rooms = useRooms();
    const own = Object.entries(levels).flatMap(([id, level]) => {
        const room = rooms.get(id);
        return room ? [{ room, level }] : [];
    });
    return (
        <Panel title={text("notifications.rooms")} hint={text("notifications.roomsHint")}>
            {own.length === 0 && <Row title="" hint={text("notifications.noRooms")} />}
            {own.map(({ room, level }) => (
                <Row key={room.id} title={room.name}>
                    <select
                        className={css.select}
                        aria-label={text("notifications.of", { room: room.name })}
                        value={level}
                        onChange={(event) => setLevel(room.id, event.currentTarget.value as Level)}
                    >
                        {LEVELS.map((one) => (
                            <option key={one} value={one}>
                                {text(`notifications.${one}`)}
                            </option>
                        ))}
                    </select>
                </Row>
            ))}
        </Panel>
    );
}
