import { type Finding, readDoctor, type Health as State } from "@hubbub/sdk";
import { ChevronRight, CircleCheck, CircleX, RefreshCw, TriangleAlert } from "lucide-react";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { asSentence } from "@/lib/error-message.ts";
import { isKey, text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Button } from "@/ui/button.tsx";
import { Badge, Panel } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./health.module.css";

const POLL_INTERVAL_MS = 30_000;
const ICONS: Record<State, typeof CircleCheck> = { ok: CircleCheck, warning: TriangleAlert, fault: CircleX };
const KINDS = { ok: "ok", warning: "warn", fault: "danger" } as const;
const ORDER: readonly State[] = ["fault", "warning", "ok"];

/** The findings of `hubbub doctor`, worst first, each with its remedy. */
export function Health() {
    const { value, refusal, reload } = useLoaded("doctor", () => readDoctor(client.api), POLL_INTERVAL_MS);
    const [isLooking, setLooking] = useState(false);
    const recheck = async () => {
        setLooking(true);
        await reload();
        setLooking(false);
    };
    const findings = value?.findings ?? [];
    const of = (state: State) => findings.filter((finding) => finding.state === state);
    const worst = ORDER.find((state) => of(state).length) ?? "ok";
    return (
        <Panel
            title={text("health.title")}
            action={
                <div className={css.action}>
                    {value && <Badge kind={KINDS[worst]}>{text(`health.${worst}`, { count: of(worst).length })}</Badge>}
                    <Button kind="quiet" onClick={() => void recheck()} busy={isLooking}>
                        <RefreshCw size={16} />
                        {text("health.again")}
                    </Button>
                </div>
            }
        >
            {[...of("fault"), ...of("warning")].map((finding) => (
                <FindingRow key={`${finding.check} ${finding.found}`} finding={finding} />
            ))}
            {of("ok").length > 0 && (
                <details className={css.fine} open={worst === "ok"}>
                    <summary>
                        <ChevronRight size={18} aria-hidden="true" />
                        {text("health.fine", { count: of("ok").length })}
                    </summary>
                    {of("ok").map((finding) => (
                        <FindingRow key={`${finding.check} ${finding.found}`} finding={finding} />
                    ))}
                </details>
            )}
            {!value && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
        </Panel>
    );
}

function FindingRow({ finding: { check, state, found, remedy } }: { finding: Finding }) {
    const Icon = ICONS[state];
    const key = `health.${check}`;
    return (
        <div className={css.finding} data-state={state}>
            <Icon size={18} aria-hidden="true" />
            <b>{isKey(key) ? text(key) : check}</b>
            <div>
                <p>{withCode(asSentence(found))}</p>
                {remedy && <p className={css.remedy}>{withCode(asSentence(remedy))}</p>}
            </div>
        </div>
    );
}

/** Renders text between backticks as code. */
function withCode(words: string) {
    return words.split("`").map((part, at) => (at % 2 ? <code key={at}>{part}</code> : part));
}
