import type { RoomId } from "@hubbub/sdk";
import { Mic } from "lucide-react";
import { lazy, useEffect } from "react";
import { useValue } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { Boundary } from "@/ui/boundary.tsx";
import { IconButton } from "@/ui/button.tsx";
import type { RecorderBarProps } from "./recorder-bar.tsx";
import { setUnsentVoice, unsentVoice } from "./unsent.ts";

const RecorderBar = lazy(() => import("./recorder-bar.tsx"));

export function RecordButton({ room }: { room: RoomId }) {
    if (!usePermissions({ room })("attach")) return null;
    return (
        <IconButton
            label={text("voice.record")}
            icon={<Mic size={18} />}
            onClick={() => setUnsentVoice(room, "recording")}
        />
    );
}

/** The room's voice message, while it is recorded or waits to be sent. */
export function UnsentVoice(props: Omit<RecorderBarProps, "unsent">) {
    const { room } = props;
    const unsent = useValue(unsentVoice).get(room);
    // Coming back to a room must never switch the microphone on.
    const abandon = () => void (unsentVoice.get().get(room) === "recording" && setUnsentVoice(room, null));
    useEffect(() => abandon, [room]);
    if (!unsent) return null;
    return (
        <Boundary key={room} instead={null} onFail={abandon}>
            <RecorderBar {...props} unsent={unsent} />
        </Boundary>
    );
}
