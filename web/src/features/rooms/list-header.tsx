import { Plus } from "lucide-react";
import { usePermissions } from "@/lib/permissions.ts";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { IconButton } from "@/ui/button.tsx";
import { Menu } from "@/ui/menu.tsx";
import { addItems } from "./category-items.tsx";
import { type Chosen, DIRECT } from "./chosen-community.ts";
import { CommunityMenu } from "./community-menu.tsx";

/** The list's title, and the button that adds to it. */
export function ListHeader({ chosen }: { chosen: Chosen }) {
    const items = addItems(chosen, usePermissions({ community: chosen }));
    if (chosen !== DIRECT) {
        const label = text("rooms.addToList");
        return (
            <>
                <CommunityMenu id={chosen} />
                {items.length > 0 && (
                    <Menu
                        label={label}
                        items={items}
                        trigger={(props) => <IconButton label={label} icon={<Plus size={18} />} {...props} />}
                    />
                )}
            </>
        );
    }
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
