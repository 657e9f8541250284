import { asRefusal, type CommunityId, createCategory, createRole, createRoom, Refusal, type Role } from "@hubbub/sdk";
import { useState } from "react";
import { navigate } from "wouter/use-browser-location";
import { client } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import type { Values } from "@/lib/use-form.ts";
import { useRoles } from "@/parts/roles/use-roles.ts";
import { categoriesOf, matchCategory } from "@/parts/room/categories.ts";
import { Confirm } from "@/ui/confirm.tsx";
import { Field } from "@/ui/field.tsx";
import { MultiSelect } from "@/ui/multi-select.tsx";
import { Switch } from "@/ui/switch.tsx";
import { toast } from "@/ui/toasts.tsx";

const NAME = { maxLength: 100, autoComplete: "off" };

/** All three requests call their field `name`, so this puts a refusal beside the right one. */
const refuseAt =
    (field: string) =>
    (error: unknown): never => {
        throw new Refusal({ code: "bad_request", field, message: errorMessage(asRefusal(error)) });
    };

/** Creates a category, a role for it and its first room. After a refusal, it continues with the step that failed. */
export default function NewCategoryDialog({ community, onClose }: { community: CommunityId; onClose: () => void }) {
    const may = usePermissions({ community });
    const roles = (useRoles(community) ?? [])
        .filter(({ id }) => id !== community)
        .map(({ id, name, self_assignable }) => ({
            id,
            name: self_assignable ? text("categories.openRole", { name }) : name,
        }));
    const [isPrivate, setPrivate] = useState(false);
    const [chosen, choose] = useState<readonly string[]>([]);
    const [made] = useState<{ role?: Role; category?: string }>({});

    const makeCategory = async ({ category = "", role = "" }: Values): Promise<string> => {
        const known = categoriesOf(community);
        const name = matchCategory(known, category);
        if (known.includes(name))
            throw new Refusal({ code: "conflict", field: "category", message: text("categories.taken") });
        const visibleTo = [...chosen];
        if (role.trim()) {
            made.role = await createRole(client.api, community, { name: role.trim(), permissions: "0" }).catch(
                refuseAt("role"),
            );
            visibleTo.push(made.role.id);
            choose(visibleTo);
        }
        await createCategory(client.api, community, name, isPrivate ? visibleTo : undefined).catch(
            refuseAt("category"),
        );
        return name;
    };
    const run = async (values: Values) => {
        made.category ??= await makeCategory(values);
        const request = { name: values.room?.trim() ?? "", category: made.category };
        const room = await createRoom(client.api, community, request).catch(refuseAt("room"));
        await client.directory.read(community);
        if (!location.pathname.startsWith(routes.communitySettings(community))) navigate(routes.room(room.id));
        if (!made.role) return;
        toast(text("categories.roleEmpty", { name: made.role.name }), {
            label: text("categories.assign"),
            run: () => navigate(routes.communitySettings(community, "members")),
        });
    };
    return (
        <Confirm
            title={text("categories.new")}
            action={text("categories.create")}
            size="medium"
            run={run}
            onClose={onClose}
        >
            {(errors) => (
                <>
                    <Field
                        name="category"
                        label={text("community.categoryName")}
                        hint={made.category && text("categories.roomMissing")}
                        error={errors.category}
                        disabled={!!made.category}
                        required
                        {...NAME}
                    />
                    {may("manageRoles") && (
                        <Switch
                            label={text("categories.private")}
                            hint={text("categories.privateHint")}
                            checked={isPrivate}
                            disabled={!!made.category}
                            onChange={(event) => setPrivate(event.currentTarget.checked)}
                        />
                    )}
                    {isPrivate && !made.category && (
                        <>
                            {roles.length > 0 && (
                                <MultiSelect
                                    label={text("categories.roles")}
                                    options={roles}
                                    chosen={chosen}
                                    onChange={choose}
                                />
                            )}
                            {!made.role && (
                                <Field
                                    name="role"
                                    label={text("categories.newRole")}
                                    hint={text("categories.newRoleHint")}
                                    error={errors.role}
                                    {...NAME}
                                />
                            )}
                        </>
                    )}
                    <Field name="room" label={text("categories.room")} error={errors.room} required {...NAME} />
                </>
            )}
        </Confirm>
    );
}
