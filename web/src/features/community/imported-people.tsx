import {
    type ClaimLink,
    claimRequests,
    type ImportedPerson,
    importedPeople,
    makeClaimLinks,
    removePerson,
    undoClaim,
} from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { language } from "@/lib/text/language.ts";
import { text } from "@/lib/text/text.ts";
import { usePaged } from "@/lib/use-paged.ts";
import { useSignInOptions } from "@/parts/account/sign-in-options.ts";
import { attempt } from "@/ui/attempt.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { Button } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { Badge, Panel, Row } from "@/ui/panel.tsx";
import { Switch } from "@/ui/switch.tsx";
import { toast } from "@/ui/toasts.tsx";
import ClaimDialog from "./claim-dialog.tsx";
import { ClaimRequests } from "./claim-requests.tsx";
import css from "./community.module.css";
import { PagedRows } from "./paged-rows.tsx";
import type { SectionProps } from "./section-props.ts";
import type { Secrets } from "./shown-once.tsx";
import { ShownOnce } from "./shown-once.tsx";

type Confirmation = { kind: "ask" | "undo" | "remove"; person: ImportedPerson } | { kind: "links" | "mail" };

/** A spreadsheet would run a field that begins like a formula. */
const csvField = (value: string) => `"${value.replace(/^[=+\-@\t]/, "'$&").replaceAll('"', '""')}"`;

function download(links: readonly ClaimLink[]): void {
    const row = ({ person, path }: ClaimLink) =>
        [person.name, person.user.display, person.email ?? "", location.origin + path].map(csvField).join(",");
    const href = URL.createObjectURL(
        new Blob([`\ufeffname,display,email,link\n${links.map(row).join("\n")}\n`], { type: "text/csv" }),
    );
    Object.assign(document.createElement("a"), { href, download: "claim-links.csv" }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** Lets the owner assign imported people's history, and members request their own. */
export function ImportedPeople({ id, permissions: { isOwner } }: SectionProps) {
    const { mail } = useSignInOptions();
    const [query, setQuery] = useState("");
    const people = usePaged(`${id} ${query}`, (cursor) => importedPeople(client.api, id, query, cursor));
    const requests = usePaged(id, (cursor) => claimRequests(client.api, id, cursor));
    const [confirming, setConfirming] = useState<Confirmation | null>(null);
    const [link, showLink] = useState<Secrets | null>(null);
    const reload = () => Promise.all([people.reload(), requests.reload()]);
    const makeLink = async ({ user }: ImportedPerson) => {
        const [made] = await makeClaimLinks(client.api, id, user.id);
        const title = text("claims.linkOf", { name: user.display });
        if (made) showLink({ title, hint: text("claims.linkHint"), values: [[title, location.origin + made.path]] });
    };
    const actions = (person: ImportedPerson) => {
        const button = (kind: "ask" | "undo" | "remove", label: string) => (
            <Button kind="quiet" onClick={() => setConfirming({ kind, person })}>
                {label}
            </Button>
        );
        if (person.claimed_by) return isOwner && button("undo", text("claims.undo"));
        if (!isOwner) return !person.user.bot && button("ask", text("claims.mine"));
        return (
            <>
                <Button onClick={() => attempt(makeLink(person))}>{text("claims.link")}</Button>
                {button("remove", text("claims.remove"))}
            </>
        );
    };
    const close = () => setConfirming(null);
    return (
        <>
            <ClaimRequests id={id} isOwner={isOwner} requests={requests} onChange={reload} />
            <div className={css.findPeople}>
                <Field
                    type="search"
                    label={text("claims.find")}
                    maxLength={100}
                    value={query}
                    onChange={(event) => setQuery(event.currentTarget.value)}
                />
                {isOwner && <Button onClick={() => setConfirming({ kind: "links" })}>{text("claims.allLinks")}</Button>}
                {isOwner && mail && (
                    <Button onClick={() => setConfirming({ kind: "mail" })}>{text("mail.claimAll")}</Button>
                )}
            </div>
            <Panel>
                <PagedRows list={people} none={text("claims.none")}>
                    {(person) => (
                        <Row
                            key={person.user.id}
                            icon={<Avatar id={person.user.id} name={person.user.display} image={person.user.avatar} />}
                            title={
                                <>
                                    <bdi>{person.user.display}</bdi> {person.user.bot && <Badge>Bot</Badge>}
                                    {person.disabled && <Badge>{text("claims.deactivated")}</Badge>}
                                    {person.claimed_by && (
                                        <Badge kind="ok">
                                            {text("claims.claimedBy", { name: `@${person.claimed_by.name}` })}
                                        </Badge>
                                    )}
                                </>
                            }
                            hint={[person.name, person.email].filter(Boolean).join(" · ")}
                        >
                            {actions(person)}
                        </Row>
                    )}
                </PagedRows>
            </Panel>
            {link && <ShownOnce {...link} onClose={() => showLink(null)} />}
            {confirming?.kind === "links" && (
                <Confirm
                    title={text("claims.allLinks")}
                    action={text("claims.download")}
                    run={() => makeClaimLinks(client.api, id).then(download)}
                    onClose={close}
                >
                    <p>{text("claims.allLinksAsk")}</p>
                </Confirm>
            )}
            {confirming?.kind === "mail" && (
                <Confirm
                    title={text("mail.claimAll")}
                    action={text("mail.sendAll")}
                    run={async () =>
                        toast(
                            text("mail.claimsSent", {
                                number: (await makeClaimLinks(client.api, id, undefined, language())).length,
                            }),
                        )
                    }
                    onClose={close}
                >
                    <p>{text("mail.claimAllAsk")}</p>
                </Confirm>
            )}
            {confirming?.kind === "ask" && (
                <ClaimDialog
                    community={id}
                    user={confirming.person.user.id}
                    onClose={() => {
                        close();
                        void reload();
                    }}
                />
            )}
            {confirming?.kind === "undo" && (
                <Confirm
                    title={text("claims.undo")}
                    action={text("claims.undo")}
                    isDanger
                    run={() => undoClaim(client.api, id, confirming.person.user.id).then(reload)}
                    onClose={close}
                >
                    <p>{text("claims.undoAsk", { name: `@${confirming.person.claimed_by?.name}` })}</p>
                </Confirm>
            )}
            {confirming?.kind === "remove" && (
                <Confirm
                    title={text("claims.removeOf", { name: confirming.person.user.display })}
                    action={text("claims.remove")}
                    isDanger
                    run={(chosen) =>
                        removePerson(client.api, id, confirming.person.user.id, {
                            name: "identity" in chosen,
                            messages: "messages" in chosen,
                        }).then(reload)
                    }
                    onClose={close}
                >
                    <p>{text("claims.removeAsk")}</p>
                    <Switch name="identity" label={text("claims.removeName")} defaultChecked />
                    <Switch name="messages" label={text("claims.removeMessages")} />
                </Confirm>
            )}
        </>
    );
}
