import { readFileRules, setFileRules } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Usage } from "@/parts/files/usage.tsx";
import { Button } from "@/ui/button.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./community.module.css";
import type { SectionProps } from "./section-props.ts";

const listOf = (typed: string): string[] => typed.split(/[\s,;]+/).filter(Boolean);

/** The community's allowed file types and storage use. */
export function FileSettings({ id }: SectionProps) {
    const { value, refusal, reload, change } = useLoaded(id, () => readFileRules(client.api, id));
    const form = useForm({
        run: async ({ allowed = "", denied = "" }) => {
            const saved = await setFileRules(client.api, id, { allowed: listOf(allowed), denied: listOf(denied) });
            change(() => saved);
            toast(text("forms.saved"));
        },
    });
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    return (
        <>
            <Usage community={id} />
            <Panel isForm>
                <form {...form.props} className={css.dialog}>
                    {(["allowed", "denied"] as const).map((name) => (
                        <Field
                            key={`${name} ${value[name]}`}
                            name={name}
                            label={text(`files.${name}`)}
                            hint={text(`files.${name}Hint`)}
                            error={form.errors[name]}
                            defaultValue={value[name]?.join(", ")}
                            autoComplete="off"
                            spellCheck={false}
                        />
                    ))}
                    <FormNote form={form} />
                    <div>
                        <Button kind="primary" type="submit" busy={form.isBusy}>
                            {text("common.save")}
                        </Button>
                    </div>
                </form>
            </Panel>
        </>
    );
}
