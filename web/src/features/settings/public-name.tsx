import { asRefusal, type Me, type User, updateMe } from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { Panel } from "@/ui/panel.tsx";
import { Switch } from "@/ui/switch.tsx";
import { toast } from "@/ui/toasts.tsx";

/** Whether the user's name appears on published rooms' web pages. */
export function PublicName({ me }: { me: User | Me }) {
    const [isNamed, name] = useState(!("unnamed_on_web" in me && me.unnamed_on_web));
    const change = async (next: boolean) => {
        name(next);
        try {
            client.state.me.set(await updateMe(client.api, { unnamed_on_web: !next }));
        } catch (error) {
            name(!next);
            toast(errorMessage(asRefusal(error)));
        }
    };
    return (
        <Panel title={text("profile.web")}>
            <Switch
                label={text("profile.webName")}
                hint={text("profile.webNameHint")}
                checked={isNamed}
                onChange={(event) => void change(event.currentTarget.checked)}
            />
        </Panel>
    );
}
