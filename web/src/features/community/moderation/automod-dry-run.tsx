import { type AutomodSettings, type AutomodTrial, asRefusal, type CommunityId, tryAutomodRule } from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { PersonName } from "@/parts/person/person-name.tsx";
import { Button } from "@/ui/button.tsx";
import css from "./automod.module.css";

interface Outcome {
    /** The conditions that were tried; the outcome is hidden once they change. */
    of: string;
    trial?: AutomodTrial;
    failure?: string;
}

/** Shows what a rule would have matched among the newest messages. */
export function DryRun({ community, settings }: { community: CommunityId; settings: AutomodSettings }) {
    const [outcome, setOutcome] = useState<Outcome | null>(null);
    const [isBusy, setBusy] = useState(false);
    const of = JSON.stringify({ ...settings, name: null, enabled: null, action: null, timeout_s: null });
    const run = async () => {
        setBusy(true);
        try {
            const named = { ...settings, name: settings.name || text("automod.new") };
            setOutcome({ of, trial: await tryAutomodRule(client.api, community, named) });
        } catch (error) {
            setOutcome({ of, failure: errorMessage(asRefusal(error)) });
        }
        setBusy(false);
    };
    const { trial, failure } = outcome?.of === of ? outcome : {};
    return (
        <div className={css.trial}>
            <Button busy={isBusy} onClick={run}>
                {text("automod.try")}
            </Button>
            {!trial && !failure && <small>{text("automod.tryHint")}</small>}
            <p role="status">
                {failure}
                {trial && text("automod.tried", { matched: trial.matched, count: trial.checked })}
            </p>
            {trial?.samples.map(({ room, seq, by, condition, text: words }) => (
                <blockquote key={`${room} ${seq}`}>
                    <small>
                        <PersonName id={by} /> · {text(`automod.${condition}`)}
                    </small>
                    <p dir="auto">{words}</p>
                </blockquote>
            ))}
        </div>
    );
}
