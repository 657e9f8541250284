import {
    addMemberNote,
    type CommunityId,
    deleteMemberNote,
    listMemberHistory,
    type MemberRecord,
    readMember,
    type UserId,
} from "@hubbub/sdk";
import { Search } from "lucide-react";
import { useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { agoOf } from "@/lib/ago.ts";
import { client, useUser } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { usePaged } from "@/lib/use-paged.ts";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { RoleBadges } from "@/parts/roles/role-badges.tsx";
import { writeFilter } from "@/parts/search/search-text.ts";
import { searchPath } from "@/parts/search/search-url.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { TextArea } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Badge } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./history.module.css";
import { RecordList } from "./record-list.tsx";
import { SanctionButtons } from "./sanction-buttons.tsx";
import { sanctionItems } from "./sanctions.tsx";
import { useMemberActions } from "./use-member-actions.tsx";

interface HistoryProps {
    community: CommunityId;
    user: UserId;
    onClose: () => void;
}

/** What moderators know about a current or former member, and what they can do next. */
export default function HistoryDialog({ community, user, onClose }: HistoryProps) {
    const name = useUser(user, community)?.display ?? text("common.someone");
    const { value, refusal, reload, more } = usePaged(user, (cursor) =>
        listMemberHistory(client.api, community, user, cursor),
    );
    const [confirming, setConfirming] = useState<MemberRecord | null>(null);
    const form = useForm({
        run: async (values) => {
            await addMemberNote(client.api, community, user, values.text?.trim() ?? "");
            form.reset();
            await reload();
        },
    });
    const deletion = text(confirming?.kind === "warning" ? "records.warningDelete" : "records.noteDelete");
    return (
        <>
            <Dialog title={text("records.of", { name })} onClose={onClose}>
                <Summary community={community} user={user} onClose={onClose} />
                <form {...form.props} className={css.note}>
                    <TextArea
                        name="text"
                        label={text("records.new")}
                        hint={text("records.newHint", { name })}
                        error={form.errors.text}
                        rows={2}
                        maxLength={1_000}
                        required
                    />
                    <FormNote form={form} />
                    <Button kind="primary" type="submit" busy={form.isBusy}>
                        {text("records.add")}
                    </Button>
                </form>
                {value && <RecordList records={value.items} onDelete={setConfirming} />}
                {!value && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
                {value?.next && <Button onClick={() => attempt(more())}>{text("forms.more")}</Button>}
            </Dialog>
            {confirming && (
                <Confirm
                    title={deletion}
                    action={deletion}
                    isDanger
                    run={() => deleteMemberNote(client.api, community, user, confirming.id).then(reload)}
                    onClose={() => setConfirming(null)}
                >
                    <p dir="auto" className={css.words}>
                        {confirming.text}
                    </p>
                </Confirm>
            )}
        </>
    );
}

function Summary({ community, user, onClose }: HistoryProps) {
    const account = useUser(user, community);
    const { value: member, refusal } = useLoaded(user, () => readMember(client.api, community, user));
    const actionsOn = useMemberActions(community);
    const isFormer = refusal?.code === "not_found";
    // Search results are shown beside a room.
    const room = [...client.state.rooms.get().values()].find(
        (one) => one.community === community && one.kind === "text",
    );
    if (!account) return null;
    const search = (beside: string) => {
        onClose();
        navigate(
            searchPath(beside, writeFilter({ operator: "from", value: account.name, isExcluded: false }), "newest"),
        );
    };
    return (
        <>
            <div className={css.person}>
                <PersonAvatar id={user} size={48} />
                <div>
                    <p className={css.kind}>
                        <bdi>@{account.name}</bdi>
                        {member && <RoleBadges community={community} ids={member.roles} />}
                        {member?.timed_out_until && <Badge kind="warn">{text("members.timedOut")}</Badge>}
                        {isFormer && <Badge>{text("records.former")}</Badge>}
                    </p>
                    <small>
                        {member?.joined_at && `${text("members.joined")} ${agoOf(member.joined_at)} · `}
                        {text("members.created")} {agoOf(account.created_at)}
                    </small>
                </div>
                {room && (
                    <IconButton
                        label={text("records.messages")}
                        icon={<Search size={18} />}
                        onClick={() => search(room.id)}
                    />
                )}
            </div>
            {member && <SanctionButtons items={actionsOn(member).sanctions} />}
            {isFormer && (
                <SanctionButtons items={sanctionItems({ community, user }).filter(({ action }) => action === "ban")} />
            )}
        </>
    );
}
