import type { RoomId } from "@hubbub/sdk";
import { client, useValue } from "@/lib/client.ts";
import { soon } from "@/lib/soon.ts";
import { Boundary } from "@/ui/boundary.tsx";
import css from "./typing-line.module.css";

const TypingText = soon(() => import("./deferred-views.ts").then((later) => ({ default: later.TypingText })));

/** Says who is typing. It keeps its height when nobody is, so that nothing moves. */
export function TypingLine({ room }: { room: RoomId }) {
    const typing = useValue(client.state.typing.of(room));
    return (
        <p className={css.line}>
            <Boundary instead={null}>{typing.length > 0 && <TypingText typing={typing} />}</Boundary>
        </p>
    );
}
