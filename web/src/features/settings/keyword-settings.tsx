import { type NotificationSettings, setNotificationSettings } from "@hubbub/sdk";
import { useState } from "react";
import { client, useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { notificationSettings } from "@/parts/room/quiet-hours.ts";
import { Button } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel } from "@/ui/panel.tsx";
import { Loading } from "@/ui/states.tsx";
import { Switch } from "@/ui/switch.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./keyword-settings.module.css";

/** Keywords and quiet hours, which apply on all devices. */
export function KeywordSettings() {
    const settings = useValue(notificationSettings);
    return (
        <Panel title={text("keywords.title")} hint={text("keywords.hint")} isForm>
            {settings ? <Form settings={settings} /> : <Loading />}
        </Panel>
    );
}

function Form({ settings: { keywords = [], quiet_hours: hours } }: { settings: NotificationSettings }) {
    const [hasHours, setHasHours] = useState(!!hours);
    const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
    const form = useForm({
        run: async ({ keywords: words = "", from = "", to = "" }) => {
            const list = words
                .split(/[,，\n]/)
                .map((word) => word.trim())
                .filter(Boolean);
            await setNotificationSettings(client.api, {
                keywords: list,
                quiet_hours: hasHours ? { from, to, zone } : undefined,
            });
            toast(text("forms.saved"));
        },
    });
    return (
        <form {...form.props} className={css.form} data-form="">
            <Field
                name="keywords"
                label={text("keywords.label")}
                hint={text("keywords.labelHint")}
                error={form.errors.keywords}
                defaultValue={keywords.join(", ")}
                autoComplete="off"
            />
            <Switch
                label={text("keywords.quiet")}
                hint={text("keywords.quietHint", { zone })}
                checked={hasHours}
                onChange={() => setHasHours(!hasHours)}
            />
            {hasHours && (
                <div className={css.times}>
                    <Field
                        name="from"
                        type="time"
                        label={text("keywords.from")}
                        error={form.errors.from}
                        defaultValue={hours?.from ?? "22:00"}
                        required
                    />
                    <Field
                        name="to"
                        type="time"
                        label={text("keywords.to")}
                        error={form.errors.to}
                        defaultValue={hours?.to ?? "07:00"}
                        required
                    />
                </div>
            )}
            <FormNote form={form} />
            <Button kind="primary" type="submit" busy={form.isBusy}>
                {text("common.save")}
            </Button>
        </form>
    );
}
