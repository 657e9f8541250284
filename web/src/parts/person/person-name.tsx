import type { UserId } from "@hubbub/sdk";
import { useUser } from "@/lib/client.ts";
import css from "./person-name.module.css";

/** A name with its text direction isolated, or a placeholder while it loads. */
export const Name = ({ name }: { name: string | undefined }) =>
    name ? <bdi>{name}</bdi> : <i className={css.unknown} />;

export const PersonName = ({ id }: { id: UserId }) => <Name name={useUser(id)?.display} />;
