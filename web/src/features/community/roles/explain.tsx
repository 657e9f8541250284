import { type Explained, explainCommunityRights, explainRights, type RightName, type User } from "@hubbub/sdk";
import { useState } from "react";
import { client, useMe } from "@/lib/client.ts";
import { isKey, text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { PersonFilter } from "@/parts/person/person-filter.tsx";
import { PermissionGroups } from "@/parts/roles/permission-groups.tsx";
import { permissionOf } from "@/parts/roles/permissions.ts";
import { Select } from "@/ui/field.tsx";
import { Badge, Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "../community.module.css";
import type { SectionProps } from "../section-props.ts";
import { useCommunityRooms } from "../use-community-rooms.ts";

/** Each permission of one person in one place, with the rule that decides it. Everybody may ask about themselves. */
export function Explain({ id, permissions }: SectionProps) {
    const me = useMe();
    const rooms = useCommunityRooms(id);
    const [chosen, choose] = useState<User | null>(null);
    const [room, setRoom] = useState("");
    const person = chosen ?? me;
    const user = person?.id ?? "";
    const { value, refusal, reload } = useLoaded(`${user} ${room}`, () =>
        room ? explainRights(client.api, room, user) : explainCommunityRights(client.api, id, user),
    );
    return (
        <>
            <div className={css.bar}>
                <Select
                    label={text("explain.where")}
                    className={css.grows ?? ""}
                    value={room}
                    onChange={(event) => setRoom(event.currentTarget.value)}
                >
                    <option value="">{text("explain.community")}</option>
                    {rooms.map((one) => (
                        <option key={one.id} value={one.id}>
                            #{one.name}
                        </option>
                    ))}
                </Select>
                {permissions.may("manageRoles") && (
                    <PersonFilter label={text("explain.who")} community={id} value={person} onChange={choose} />
                )}
            </div>
            {value ? (
                <Panel isForm>
                    <PermissionGroups isRoom={room !== ""}>
                        {(permission) => <Decision explained={value} permission={permission} />}
                    </PermissionGroups>
                </Panel>
            ) : refusal ? (
                <Failed refusal={refusal} onRetry={reload} />
            ) : (
                <Loading />
            )}
        </>
    );
}

function Decision({ explained, permission }: { explained: Explained; permission: RightName }) {
    const decision = explained.decisions.find((one) => permissionOf(one.right) === permission);
    if (!decision) return null;
    const { allowed, rule, role_name } = decision;
    const key = `rule.${rule === "administrator" && role_name ? "administrator_role" : rule}`;
    return (
        <Row title={text(`permission.${permission}`)} hint={isKey(key) ? text(key, { role: role_name ?? "" }) : rule}>
            <Badge kind={allowed ? "ok" : "plain"}>{text(allowed ? "explain.yes" : "explain.no")}</Badge>
        </Row>
    );
}
