import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useRoles } from "./use-roles.ts";

/** The name in a role mention. Roles are looked up in the community of the open room. */
export default function RoleName({ id }: { id: string }) {
    const room = client.state.rooms.get().get(location.pathname.split("/")[2] ?? "");
    const name = useRoles(room?.community ?? "", true)?.find((role) => role.id === id)?.name;
    return name ? <bdi>@{name.replace(/^@/, "")}</bdi> : text("markdown.role");
}
