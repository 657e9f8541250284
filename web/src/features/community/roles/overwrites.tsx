import {
    type CommunityId,
    deleteOverwrite,
    type Overwrite,
    type OverwritePlace,
    type RightName,
    setOverwrite,
} from "@hubbub/sdk";
import { Pencil, Shield, Trash2, UserRound } from "lucide-react";
import { useEffect, useState } from "react";
import { client, nameAt, useValue } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { ReasonField } from "@/parts/moderation/fields.tsx";
import { PeoplePicker } from "@/parts/person/people-picker.tsx";
import { PermissionGroups } from "@/parts/roles/permission-groups.tsx";
import { GROUPS, hasPermission, hintOf, namesOf, withPermission } from "@/parts/roles/permissions.ts";
import { useRank, useRoles } from "@/parts/roles/use-roles.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Menu } from "@/ui/menu.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Segments } from "@/ui/segments.tsx";
import css from "../community.module.css";

interface OverwritesProps {
    community: CommunityId;
    place: OverwritePlace;
    hint: string;
    overwrites: readonly Overwrite[];
    onChanged: () => Promise<void>;
}

/** Lists and edits the overwrites of a room or category. */
export function Overwrites({ community, place, hint, overwrites, onChanged }: OverwritesProps) {
    const { lowerRoles } = useRank(community);
    const [edited, setEdited] = useState<Overwrite | null>(null);
    const [confirming, setConfirming] = useState<Overwrite | null>(null);
    const [isPicking, setPicking] = useState(false);
    const edit = (id: string, kind: Overwrite["kind"]) =>
        setEdited(overwrites.find((one) => one.id === id) ?? { id, kind, allow: "0", deny: "0" });
    const roles = [{ id: community, name: "@everyone" }, ...lowerRoles];
    const items = [
        { label: text("permissions.member"), run: () => setPicking(true) },
        null,
        ...roles.map(({ id, name }) => ({ label: name, run: () => edit(id, "role") })),
    ];
    const shared = { community, place, onChanged };
    return (
        <>
            <Panel
                title={text("permissions.overwrites")}
                hint={hint}
                action={
                    <Menu
                        label={text("permissions.add")}
                        items={items}
                        trigger={(props) => (
                            <Button kind="primary" {...props}>
                                {text("permissions.add")}
                            </Button>
                        )}
                    />
                }
            >
                {overwrites.map((overwrite) => (
                    <OverwriteRow
                        key={overwrite.id}
                        community={community}
                        overwrite={overwrite}
                        isEditable={overwrite.kind === "member" || roles.some(({ id }) => id === overwrite.id)}
                        onEdit={() => setEdited(overwrite)}
                        onDelete={() => setConfirming(overwrite)}
                    />
                ))}
                {!overwrites.length && <Row title="" hint={text("permissions.none")} />}
            </Panel>
            {isPicking && (
                <Dialog title={text("permissions.add")} onClose={() => setPicking(false)}>
                    <PeoplePicker
                        label={text("members.find")}
                        communities={[community]}
                        chosen={[]}
                        max={1}
                        onChange={([user]) => {
                            setPicking(false);
                            if (!user) return;
                            client.people.learn([user]);
                            edit(user.id, "member");
                        }}
                    />
                </Dialog>
            )}
            {edited && <OverwriteDialog {...shared} overwrite={edited} onClose={() => setEdited(null)} />}
            {confirming && (
                <Confirm
                    title={text("permissions.delete")}
                    action={text("forms.delete")}
                    isDanger
                    run={({ reason }) => deleteOverwrite(client.api, place, confirming.id, reason).then(onChanged)}
                    onClose={() => setConfirming(null)}
                >
                    {(errors) => (
                        <>
                            <p>{text("permissions.deleteAsk")}</p>
                            <ReasonField errors={errors} />
                        </>
                    )}
                </Confirm>
            )}
        </>
    );
}

function useSubjectName(community: CommunityId, { id, kind }: Overwrite): string {
    const role = useRoles(community)?.find((one) => one.id === id);
    const user = useValue(client.state.users.of(id));
    useEffect(() => {
        if (kind === "member") client.people.need(id);
    }, [id, kind]);
    return role?.name ?? nameAt(user, community) ?? "…";
}

interface OverwriteRowProps {
    community: CommunityId;
    overwrite: Overwrite;
    isEditable: boolean;
    onEdit: () => void;
    onDelete: () => void;
}

function OverwriteRow({ community, overwrite, isEditable, onEdit, onDelete }: OverwriteRowProps) {
    const name = useSubjectName(community, overwrite);
    const lines = (["allow", "deny"] as const)
        .filter((side) => overwrite[side] !== "0")
        .map((side) => (
            <span key={side} className={css.line}>
                {text(`permissions.${side}`)}: {namesOf(BigInt(overwrite[side]))}
            </span>
        ));
    return (
        <Row
            icon={overwrite.kind === "role" ? <Shield size={18} /> : <UserRound size={18} />}
            title={<bdi>{name}</bdi>}
            hint={lines}
        >
            {isEditable && (
                <>
                    <IconButton
                        label={text("forms.deleteOf", { name })}
                        icon={<Trash2 size={16} />}
                        onClick={onDelete}
                    />
                    <IconButton label={text("forms.editOf", { name })} icon={<Pencil size={16} />} onClick={onEdit} />
                </>
            )}
        </Row>
    );
}

const CHOICES = ["deny", "inherit", "allow"] as const;

type OverwriteDialogProps = Pick<OverwritesProps, "community" | "place" | "onChanged"> & {
    overwrite: Overwrite;
    onClose: () => void;
};

function OverwriteDialog({ community, place, overwrite, onChanged, onClose }: OverwriteDialogProps) {
    const name = useSubjectName(community, overwrite);
    const may = usePermissions("room" in place ? place : { community });
    const [allow, setAllow] = useState(BigInt(overwrite.allow));
    const [deny, setDeny] = useState(BigInt(overwrite.deny));
    const isSelfAssignable = useRoles(community)?.find(({ id }) => id === overwrite.id)?.self_assignable;
    const choicesFor = (permission: RightName) =>
        CHOICES.filter((choice) => choice !== "allow" || !isSelfAssignable || GROUPS.basic.includes(permission));
    const body = { allow: String(allow), deny: String(deny) };
    return (
        <Confirm
            title={text("permissions.of", { name })}
            action={text("common.save")}
            size="medium"
            run={({ reason }) => setOverwrite(client.api, place, overwrite.id, body, reason).then(onChanged)}
            onClose={onClose}
        >
            {(errors) => (
                <>
                    {isSelfAssignable && <p>{text("permissions.selfAssignable")}</p>}
                    <PermissionGroups isRoom>
                        {(permission) => (
                            <Row title={text(`permission.${permission}`)} hint={hintOf(permission)}>
                                <div className={css.choice}>
                                    <Segments
                                        label={text(`permission.${permission}`)}
                                        value={
                                            hasPermission(allow, permission)
                                                ? "allow"
                                                : hasPermission(deny, permission)
                                                  ? "deny"
                                                  : "inherit"
                                        }
                                        options={choicesFor(permission).map((value) => ({
                                            value,
                                            label: text(`permissions.${value}`),
                                        }))}
                                        disabled={!may(permission)}
                                        onChange={(choice) => {
                                            setAllow(withPermission(allow, permission, choice === "allow"));
                                            setDeny(withPermission(deny, permission, choice === "deny"));
                                        }}
                                    />
                                </div>
                            </Row>
                        )}
                    </PermissionGroups>
                    <ReasonField errors={errors} />
                </>
            )}
        </Confirm>
    );
}
