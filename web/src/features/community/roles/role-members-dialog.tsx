import {
    asRefusal,
    type CommunityId,
    listRoleMembers,
    type Member,
    type Role,
    setMemberRole,
    type User,
} from "@hubbub/sdk";
import { UserPlus, X } from "lucide-react";
import { useState } from "react";
import { client, nameAt } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { text } from "@/lib/text/text.ts";
import { usePaged } from "@/lib/use-paged.ts";
import { PeoplePicker } from "@/parts/person/people-picker.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import { Button, IconButton } from "@/ui/button.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { PagedRows } from "../paged-rows.tsx";

/** People added at once, each by a request. The members page can change more. */
const ADDED_MAX = 10;

interface RoleMembersProps {
    community: CommunityId;
    role: Role;
    /** Whether the person's rank lets them give and take this role. */
    isEditable: boolean;
    onClose: () => void;
}

/** Lists, adds and removes the members of a role. */
export function RoleMembersDialog({ community, role, isEditable, onClose }: RoleMembersProps) {
    const list = usePaged(role.id, (cursor) => listRoleMembers(client.api, community, role.id, cursor));
    /** The people who are about to be added; `null` while the list is shown. */
    const [chosen, choose] = useState<readonly User[] | null>(null);
    const [error, setError] = useState("");
    if (chosen) {
        const add = async () => {
            try {
                for (const { id } of chosen) await setMemberRole(client.api, community, id, role.id, true);
            } finally {
                await list.reload();
            }
        };
        return (
            <Confirm
                title={text("roles.addTo", { name: role.name })}
                action={text("roles.give")}
                size="medium"
                run={add}
                onClose={() => choose(null)}
            >
                <PeoplePicker
                    label={text("people.search")}
                    communities={[community]}
                    chosen={chosen}
                    max={ADDED_MAX}
                    without={new Set(list.value?.items.map(({ user }) => user.id))}
                    includesMe
                    onChange={choose}
                />
            </Confirm>
        );
    }

    const remove = async (user: User, button: HTMLElement) => {
        setError("");
        try {
            await setMemberRole(client.api, community, user.id, role.id, false);
            // Move the focus, since the button is removed with its row.
            button.closest("dialog")?.querySelector<HTMLElement>("footer button")?.focus();
            list.change((page) => ({ ...page, items: page.items.filter((member) => member.user !== user) }));
        } catch (error) {
            setError(errorMessage(asRefusal(error)));
        }
    };
    const row = ({ user }: Member) => {
        const name = nameAt(user, community);
        return (
            <Row
                key={user.id}
                icon={<Avatar id={user.id} name={name} image={user.avatar} size={32} />}
                title={<bdi>{name}</bdi>}
                hint={user.imported ? text("claims.imported") : `@${user.name}`}
            >
                {isEditable && (
                    <IconButton
                        label={text("roles.takeFrom", { name })}
                        icon={<X size={16} />}
                        onClick={(event) => remove(user, event.currentTarget)}
                    />
                )}
            </Row>
        );
    };
    return (
        <Dialog
            title={text("roles.membersOf", { name: role.name })}
            onClose={onClose}
            actions={
                isEditable && (
                    <Button kind="primary" onClick={() => choose([])}>
                        <UserPlus size={16} />
                        {text("people.add")}
                    </Button>
                )
            }
        >
            <FormNote form={{ errors: { form: error }, state: "idle" }} />
            <Panel>
                <PagedRows list={list} none={text("roles.noMembers")}>
                    {row}
                </PagedRows>
            </Panel>
        </Dialog>
    );
}
