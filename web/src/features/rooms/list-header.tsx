import { Plus } from "lucide-react";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { IconButton } from "@/ui/button.tsx";
import { type Chosen, DIRECT } from "./chosen-community.ts";
import { CommunityMenu } from "./community-menu.tsx";

/** The list's title, and the button that adds to it. */
export function ListHeader({ chosen }: { chosen: Chosen }) {
    if (chosen !== DIRECT) return <CommunityMenu id={chosen} />;
    return (
        <>
            <h2>{text("rooms.direct")}</h2>
            <IconButton
                label={text("rooms.newDirect")}
                icon={<Plus size={18} />}
                onClick={() => openDialog({ kind: "new-direct" })}
            />
        </>
    );
}
