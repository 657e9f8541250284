import { startRaidMode } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { DAY, HOUR, MINUTE } from "@/lib/duration.ts";
import { shortMomentOf } from "@/lib/format.ts";
import { omitNull } from "@/lib/omit-null.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { DurationField, ReasonField } from "@/parts/moderation/fields.tsx";
import { RaidActions } from "@/parts/moderation/raid-actions.tsx";
import { useRaidMode } from "@/parts/moderation/use-raid-mode.ts";
import { Button } from "@/ui/button.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "../community.module.css";
import type { SectionProps } from "../section-props.ts";

const LENGTHS = [10 * MINUTE, HOUR, 6 * HOUR, DAY];

export function Raid({ id }: SectionProps) {
    const { value, refusal, reload } = useRaidMode(id);
    const form = useForm({
        run: async ({ for_s, newcomers_s, reason = "" }) => {
            const lengths = { for_s: Number(for_s), newcomers_s: Number(newcomers_s) };
            await startRaidMode(client.api, id, omitNull({ ...lengths, reason: reason.trim() || null }));
            await reload();
        },
    });
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    if (value.until) {
        return (
            <Panel isDanger isForm>
                <Row
                    title={text("raid.on", { until: shortMomentOf(value.until) })}
                    hint={value.joined_after && text("raid.onHint", { since: shortMomentOf(value.joined_after) })}
                />
                <div className={css.bar}>
                    <RaidActions community={id} raid={value} onEnded={reload} />
                </div>
            </Panel>
        );
    }
    const lengths = { choices: LENGTHS, initial: HOUR, errors: form.errors };
    return (
        <form {...form.props}>
            <Panel isForm>
                <DurationField name="for_s" label={text("moderation.duration")} {...lengths} />
                <DurationField name="newcomers_s" label={text("raid.newcomers")} {...lengths} />
                <ReasonField errors={form.errors} />
                <FormNote form={form} />
                <div className={css.bar}>
                    <Button kind="danger" type="submit" busy={form.isBusy}>
                        {text("raid.start")}
                    </Button>
                </div>
            </Panel>
        </form>
    );
}
