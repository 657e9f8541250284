import type { UserId } from "@hubbub/sdk";
import { text } from "@/lib/text/text.ts";
import { PersonName } from "@/parts/person/person-name.tsx";

/** Who acted or reported. The server sends null for automod. */
export const Actor = ({ id }: { id: UserId | null }) => (id ? <PersonName id={id} /> : text("community.automod"));
