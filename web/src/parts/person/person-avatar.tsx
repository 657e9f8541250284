import type { UserId } from "@hubbub/sdk";
import { usePresence, useUser } from "@/lib/client.ts";
import { Avatar } from "@/ui/avatar.tsx";

interface PersonAvatarProps {
    id: UserId;
    size?: 16 | 24 | 32 | 36 | 48 | 80;
    /** Whether to watch and show the user's presence. */
    presence?: boolean;
}

export function PersonAvatar({ id, size = 36, presence = false }: PersonAvatarProps) {
    const name = useUser(id)?.display ?? "";
    return presence ? <Present id={id} name={name} size={size} /> : <Avatar id={id} name={name} size={size} />;
}

function Present({ id, name, size }: { id: UserId; name: string; size: NonNullable<PersonAvatarProps["size"]> }) {
    return <Avatar id={id} name={name} size={size} status={usePresence(id)?.status} />;
}
