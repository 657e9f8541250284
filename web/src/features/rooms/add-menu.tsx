import { Plus } from "lucide-react";
import { text } from "@/lib/text/text.ts";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { Menu } from "@/ui/menu.tsx";

/** The menu for creating or joining a community. */
export function AddMenu({ className }: { className: string }) {
    return (
        <Menu
            align="start"
            label={text("rooms.add")}
            trigger={(props) => (
                <button
                    type="button"
                    className={className}
                    aria-label={text("rooms.add")}
                    data-tip={text("rooms.add")}
                    data-tip-side="beside"
                    {...props}
                >
                    <Plus size={20} />
                </button>
            )}
            items={[
                { label: text("rooms.newCommunity"), run: () => openDialog({ kind: "new-community" }) },
                { label: text("rooms.browse"), run: () => openDialog({ kind: "directory" }) },
                { label: text("rooms.join"), run: () => openDialog({ kind: "join" }) },
            ]}
        />
    );
}
