import { asRefusal, type CommunityId, createInvite, type Invite, listInvites, type Refusal } from "@hubbub/sdk";
import { Check, Copy, Share2 } from "lucide-react";
import { useCallback, useEffect, useState } from "react";
import { agoOf } from "@/lib/ago.ts";
import { client, useCommunities, useMe } from "@/lib/client.ts";
import { copy } from "@/lib/copy.ts";
import { DAY, durationOf, HOUR } from "@/lib/duration.ts";
import { useLiveText } from "@/lib/live-text.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { RolePicker } from "@/parts/roles/role-picker.tsx";
import { useRank } from "@/parts/roles/use-roles.ts";
import { Button } from "@/ui/button.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Field, Select } from "@/ui/field.tsx";
import { Failed } from "@/ui/states.tsx";
import css from "./dialogs.module.css";
import { InviteByMail } from "./invite-by-mail.tsx";

const ENDS = [HOUR, DAY, 7 * DAY, 30 * DAY] as const;
const USES = [1, 5, 25, 100] as const;
const COPIED_MS = 2_000;

/** Shows an invite link at once; its expiry and number of uses can be changed. */
export default function InviteDialog({ community: id, onClose }: { community: CommunityId; onClose: () => void }) {
    const name = useCommunities().get(id)?.name ?? "";
    const { invite, refusal, make } = useInvite(id);
    const [end, setEnd] = useState(String(7 * DAY));
    const [uses, setUses] = useState("");
    const [roles, setRoles] = useState<string[]>([]);
    const may = usePermissions({ community: id });
    const [isCopied, setCopied] = useState(false);
    const link = invite ? location.origin + routes.invite(invite.code) : "";
    const copyLink = async () => {
        await copy(link);
        setCopied(true);
        setTimeout(() => setCopied(false), COPIED_MS);
    };
    const makeAsChosen = () => void make(Number(end), Number(uses), roles);
    const left = invite?.max_uses ? invite.max_uses - invite.uses : null;
    const when = useLiveText(() => (invite?.expires_at ? agoOf(invite.expires_at) : ""));
    const hint = when ? text("dialogs.expiresIn", { when }) : invite && text("dialogs.neverEnds");
    return (
        <Dialog title={text("dialogs.invite", { name })} onClose={onClose}>
            <p className={css.note}>{text("dialogs.inviteNote")}</p>
            {refusal ? (
                <Failed refusal={refusal} onRetry={makeAsChosen} />
            ) : (
                <div className={css.link}>
                    <Field
                        label={text("dialogs.inviteLink")}
                        hint={[
                            hint,
                            left && text("dialogs.usesLeft", { count: left }),
                            !!invite?.roles?.length && text("invites.givesRoles", { count: invite.roles.length }),
                        ]
                            .filter(Boolean)
                            .join(" ")}
                        value={link}
                        onFocus={(event) => event.currentTarget.select()}
                        readOnly
                        end={
                            <Button
                                kind="primary"
                                className={css.copy ?? ""}
                                disabled={!link}
                                onClick={() => void copyLink()}
                            >
                                {isCopied ? <Check size={16} /> : <Copy size={16} />}
                                <span aria-live="polite">{text(isCopied ? "common.copied" : "common.copy")}</span>
                            </Button>
                        }
                    />
                </div>
            )}
            {invite && <InviteByMail community={id} code={invite.code} />}
            {"share" in navigator && (
                <Button
                    disabled={!link}
                    onClick={() => void navigator.share({ url: link, title: name }).catch(() => {})}
                >
                    <Share2 size={16} />
                    {text("dialogs.share")}
                </Button>
            )}
            <div className={css.pair}>
                <Select
                    label={text("dialogs.expires")}
                    value={end}
                    onChange={(event) => setEnd(event.currentTarget.value)}
                >
                    {ENDS.map((seconds) => (
                        <option key={seconds} value={seconds}>
                            {durationOf(seconds)}
                        </option>
                    ))}
                    <option value="">{text("dialogs.never")}</option>
                </Select>
                <Select
                    label={text("dialogs.uses")}
                    value={uses}
                    onChange={(event) => setUses(event.currentTarget.value)}
                >
                    <option value="">{text("dialogs.anyUses")}</option>
                    {USES.map((count) => (
                        <option key={count} value={count}>
                            {text("dialogs.someUses", { count })}
                        </option>
                    ))}
                </Select>
                {may("manageRoles") && <RoleChoices community={id} chosen={roles} onChange={setRoles} />}
                <Button onClick={makeAsChosen}>{text("dialogs.newLink")}</Button>
            </div>
        </Dialog>
    );
}

interface RoleChoicesProps {
    community: CommunityId;
    chosen: string[];
    onChange: (roles: string[]) => void;
}

function RoleChoices({ community, ...props }: RoleChoicesProps) {
    return <RolePicker label={text("invites.roles")} roles={useRank(community).lowerRoles} {...props} />;
}

/** Reuses one of the person's invites that gives no roles and is valid for most of a day, or creates a new one. */
function useInvite(community: CommunityId) {
    const me = useMe()?.id;
    const [invite, setInvite] = useState<Invite | null>(null);
    const [refusal, setRefusal] = useState<Refusal | null>(null);
    const make = useCallback(
        async (seconds = 7 * DAY, uses = 0, roles: string[] = []) => {
            const body = {
                ...(seconds ? { expires_in_s: seconds } : {}),
                ...(uses ? { max_uses: uses } : {}),
                ...(roles.length ? { roles } : {}),
            };
            try {
                setInvite(await createInvite(client.api, community, body));
                setRefusal(null);
            } catch (error) {
                setRefusal(asRefusal(error));
            }
        },
        [community],
    );
    const begin = useCallback(async () => {
        const known = await listInvites(client.api, community).catch(() => []);
        const tomorrow = Date.now() + (DAY / 2) * 1_000;
        const isGood = ({ by, max_uses, expires_at, roles }: Invite) =>
            by === me && !max_uses && !roles?.length && expires_at !== null && Date.parse(expires_at) > tomorrow;
        const found = known.find(isGood);
        if (found) setInvite(found);
        else await make();
    }, [community, me, make]);
    useEffect(() => void begin(), [begin]);
    return { invite, refusal, make };
}
