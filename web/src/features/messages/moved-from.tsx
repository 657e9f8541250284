import type { Moved } from "@hubbub/sdk";
import { CornerDownRight } from "lucide-react";
import { useUser } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import css from "./origin.module.css";
import { usePlaceName } from "./use-place-name.ts";

/** Shows a moved message's original room beside its time. */
export default function MovedFrom({ moved }: { moved: Moved }) {
    const place = usePlaceName(moved.room);
    const name = useUser(moved.by)?.display ?? text("common.someone");
    return (
        <span className={css.moved} data-tip={text("move.by", { name })}>
            <CornerDownRight size={12} className="pointing" />
            {place ? text("move.from", { place }) : text("move.fromHidden")}
        </span>
    );
}
