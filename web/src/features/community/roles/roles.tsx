import { deleteRole, listRoleCounts, type Role, updateRole } from "@hubbub/sdk";
import { ArrowDown, ArrowUp, Pencil, Plus, Trash2, Users } from "lucide-react";
import { useRef, useState } from "react";
import { client } from "@/lib/client.ts";
import { numberOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { ReasonField } from "@/parts/moderation/fields.tsx";
import { namesOf } from "@/parts/roles/permissions.ts";
import { RoleDot } from "@/parts/roles/role-badges.tsx";
import { useRank, useRoles } from "@/parts/roles/use-roles.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Badge, Panel, Row } from "@/ui/panel.tsx";
import { Loading } from "@/ui/states.tsx";
import css from "../community.module.css";
import type { SectionProps } from "../section-props.ts";
import { RoleDialog } from "./role-dialog.tsx";
import { RoleMembersDialog } from "./role-members-dialog.tsx";
import { swapped } from "./role-order.ts";

export function Roles({ id }: SectionProps) {
    const roles = useRoles(id);
    const { lowerRoles } = useRank(id);
    const [edited, edit] = useState<Role | "new" | null>(null);
    const [confirming, setConfirming] = useState<Role | null>(null);
    const [listed, list] = useState<Role | null>(null);
    const counts = useLoaded(id, () => listRoleCounts(client.api, id));
    const isMoving = useRef(false);
    /** Swaps the role at this index with the one below it. */
    const swap = async (at: number) => {
        const [upper, lower] = [lowerRoles[at], lowerRoles[at + 1]];
        if (!upper || !lower || isMoving.current) return;
        isMoving.current = true;
        try {
            for (const [role, position] of swapped(lowerRoles, upper, lower)) {
                await updateRole(client.api, id, role, { position });
            }
        } finally {
            // The next move is worked out from the new positions.
            await client.directory.read(id);
            isMoving.current = false;
        }
    };
    const row = (role: Role) => {
        const { name } = role;
        const at = lowerRoles.indexOf(role);
        const permissions = namesOf(BigInt(role.permissions)) || text("roles.noPermissions");
        const count = counts.value?.find((one) => one.role === role.id)?.members ?? 0;
        return (
            <Row
                key={role.id}
                icon={<RoleDot role={role} />}
                title={
                    <>
                        <bdi>{name}</bdi>
                        {role.self_assignable && <Badge>{text("roles.selfAssigned")}</Badge>}
                    </>
                }
                hint={<span className={css.clamped}>{role.id === id ? text("roles.everyoneHint") : permissions}</span>}
            >
                {role.id !== id && (
                    <Button
                        kind="quiet"
                        aria-label={text(counts.value ? "roles.count" : "roles.membersOf", { name, count })}
                        onClick={() => list(role)}
                    >
                        <Users size={16} />
                        {counts.value && numberOf(count)}
                    </Button>
                )}
                {at >= 0 && (
                    <>
                        <IconButton
                            label={text("roles.up", { name })}
                            icon={<ArrowUp size={16} />}
                            disabled={at === 0}
                            onClick={() => attempt(swap(at - 1))}
                        />
                        <IconButton
                            label={text("roles.down", { name })}
                            icon={<ArrowDown size={16} />}
                            disabled={at === lowerRoles.length - 1}
                            onClick={() => attempt(swap(at))}
                        />
                        <IconButton
                            label={text("forms.deleteOf", { name })}
                            icon={<Trash2 size={16} />}
                            onClick={() => setConfirming(role)}
                        />
                    </>
                )}
                {(at >= 0 || role.id === id) && (
                    <IconButton
                        label={text("forms.editOf", { name })}
                        icon={<Pencil size={16} />}
                        onClick={() => edit(role)}
                    />
                )}
            </Row>
        );
    };
    return (
        <>
            <Panel
                action={
                    <Button kind="primary" onClick={() => edit("new")}>
                        <Plus size={16} />
                        {text("roles.new")}
                    </Button>
                }
            >
                {roles?.map(row) ?? <Loading />}
            </Panel>
            {edited && <RoleDialog community={id} role={edited === "new" ? null : edited} onClose={() => edit(null)} />}
            {listed && (
                <RoleMembersDialog
                    community={id}
                    role={listed}
                    isEditable={lowerRoles.some((role) => role.id === listed.id)}
                    onClose={() => {
                        list(null);
                        void counts.reload();
                    }}
                />
            )}
            {confirming && (
                <Confirm
                    title={text("forms.deleteOf", { name: confirming.name })}
                    action={text("forms.delete")}
                    isDanger
                    run={({ reason }) => deleteRole(client.api, id, confirming.id, reason)}
                    onClose={() => setConfirming(null)}
                >
                    {(errors) => (
                        <>
                            <p>{text("roles.deleteAsk")}</p>
                            <ReasonField errors={errors} />
                        </>
                    )}
                </Confirm>
            )}
        </>
    );
}
