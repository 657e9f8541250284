import { listMembers, type Member, type Page, removeMember } from "@hubbub/sdk";
import { useDeferredValue, useState } from "react";
import { client, useCommunities, useMe } from "@/lib/client.ts";
import { shortDateOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { Badge, Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./community.module.css";
import type { SectionProps } from "./section-props.ts";

export function Members({ id, rights }: SectionProps) {
    const me = useMe()?.id;
    const owner = useCommunities().get(id)?.owner;
    const [typed, setTyped] = useState("");
    const q = useDeferredValue(typed.trim());
    const { value, refusal, reload, change } = useLoaded<Page<Member>>(q, () => listMembers(client.api, id, { q }));
    const [asked, ask] = useState<Member | null>(null);
    const more = async () => {
        const next = await listMembers(client.api, id, { q, cursor: value?.next ?? null });
        change((known) => ({ ...next, items: [...known.items, ...next.items] }));
    };
    return (
        <>
            <Field
                type="search"
                label={text("members.find")}
                value={typed}
                onChange={(event) => setTyped(event.currentTarget.value)}
                autoComplete="off"
            />
            <Panel>
                {value?.items.map((member) => (
                    <Row
                        key={member.user.id}
                        icon={<PersonAvatar id={member.user.id} size={36} />}
                        title={
                            <>
                                {member.user.display}
                                {member.user.id === owner && <Badge kind="accent">{text("members.owner")}</Badge>}
                            </>
                        }
                        hint={factsOf(member)}
                    >
                        {rights.may("kick") && member.user.id !== owner && member.user.id !== me && (
                            <Button
                                kind="quiet"
                                aria-label={text("members.removeOf", { name: member.user.display })}
                                onClick={() => ask(member)}
                            >
                                {text("members.remove")}
                            </Button>
                        )}
                    </Row>
                ))}
                {value?.items.length === 0 && <Row title="" hint={text("members.none")} />}
                {!value && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
            </Panel>
            {value?.next && (
                <Button className={css.more ?? ""} onClick={() => attempt(more())}>
                    {text("forms.more")}
                </Button>
            )}
            {asked && (
                <Confirm
                    title={text("members.removeOf", { name: asked.user.display })}
                    action={text("members.remove")}
                    isDanger
                    run={async ({ reason = "" }) => {
                        await removeMember(client.api, id, asked.user.id, reason.trim());
                        change((known) => ({
                            ...known,
                            items: known.items.filter(({ user }) => user.id !== asked.user.id),
                        }));
                        toast(text("members.removed", { name: asked.user.display }));
                    }}
                    onClose={() => ask(null)}
                >
                    <p>{text("members.removeAsk", { name: asked.user.display })}</p>
                    <Field
                        name="reason"
                        label={text("members.reason")}
                        hint={text("members.reasonHint")}
                        maxLength={512}
                        autoComplete="off"
                    />
                </Confirm>
            )}
        </>
    );
}

const factsOf = ({ user, joined_at }: Member): string =>
    joined_at ? `@${user.name} · ${text("members.since", { date: shortDateOf(joined_at) })}` : `@${user.name}`;
