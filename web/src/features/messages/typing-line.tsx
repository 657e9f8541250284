import type { RoomId } from "@hubbub/sdk";
import { client, useValue } from "@/lib/client.ts";
import { soon } from "@/lib/soon.ts";
import { Part } from "@/ui/part.tsx";
import css from "./typing-line.module.css";

const TypingWords = soon(() => import("./later.ts").then((later) => ({ default: later.TypingWords })));

/** Says who is typing. It keeps its height when nobody is, so that nothing moves. */
export function TypingLine({ room }: { room: RoomId }) {
    const typing = useValue(client.state.typing.of(room));
    return (
        <p className={css.line}>
            <Part instead={null}>{typing.length > 0 && <TypingWords typing={typing} />}</Part>
        </p>
    );
}
