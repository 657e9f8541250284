import { readRoom } from "@hubbub/sdk";
import { useContext } from "react";
import { client, SourceRoom } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { useRoles } from "./use-roles.ts";

/** The name in a role mention. */
export default function RoleName({ id }: { id: string }) {
    const room = useContext(SourceRoom) ?? location.pathname.split("/")[2] ?? "";
    const listed = client.state.rooms.get().get(room);
    // Most threads are not in the room list.
    const { value: unlisted } = useLoaded(room, async () => (listed ? null : readRoom(client.api, room)));
    const name = useRoles((listed ?? unlisted)?.community ?? "")?.find((role) => role.id === id)?.name;
    return name ? <bdi>@{name.replace(/^@/, "")}</bdi> : text("markdown.role");
}
