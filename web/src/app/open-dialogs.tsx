/** Lazily loads and renders the dialog requested by `openDialog`. */

import { type ComponentType, lazy } from "react";
import { useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { type OpenDialog, openDialog, openedDialog } from "@/parts/room/open-dialog.ts";
import { Boundary } from "@/ui/boundary.tsx";
import { toast } from "@/ui/toasts.tsx";

const loadSwitcher = () => import("@/features/rooms/quick-switcher.tsx");
// Preloaded, because users type right after its shortcut. A failed load is retried on opening.
loadSwitcher().catch(() => {});

const dialogs = {
    switcher: lazy(loadSwitcher),
    help: lazy(() => import("./keyboard-help.tsx")),
    status: lazy(() => import("@/features/people/status-dialog.tsx")),
    "new-community": lazy(() => import("@/features/rooms/new-community-dialog.tsx")),
    join: lazy(() => import("@/features/rooms/join-dialog.tsx")),
    directory: lazy(() => import("@/features/rooms/directory-dialog.tsx")),
    "new-room": lazy(() => import("@/features/rooms/new-room-dialog.tsx")),
    "new-direct": lazy(() => import("@/features/people/new-direct-dialog.tsx")),
    "add-people": lazy(() => import("@/features/people/add-people-dialog.tsx")),
    invite: lazy(() => import("@/features/rooms/invite-dialog.tsx")),
    "room-settings": lazy(() => import("@/features/community/room-settings-dialog.tsx")),
    "category-permissions": lazy(() => import("@/features/community/category-permissions-dialog.tsx")),
    claim: lazy(() => import("@/features/community/claim-dialog.tsx")),
    "report-direct": lazy(() => import("@/parts/moderation/report-direct-dialog.tsx")),
    leave: lazy(() => import("@/features/rooms/leave-dialog.tsx")),
    welcome: lazy(() => import("@/features/rooms/welcome-dialog.tsx")),
    "rename-group": lazy(() => import("@/features/rooms/rename-group-dialog.tsx")),
    "new-poll": lazy(() => import("@/features/messages/new-poll-dialog.tsx")),
    forward: lazy(() => import("@/features/messages/forward-dialog.tsx")),
    remind: lazy(() => import("@/features/messages/remind-dialog.tsx")),
    schedule: lazy(() => import("@/features/messages/schedule-dialog.tsx")),
    "post-tags": lazy(() => import("@/features/threads/post-dialogs.tsx")),
    nickname: lazy(() => import("@/features/people/nickname-dialog.tsx")),
    "community-profile": lazy(() => import("@/features/people/community-profile-dialog.tsx")),
    "new-category": lazy(() => import("@/features/community/new-category-dialog.tsx")),
    "rename-category": lazy(() => import("@/features/community/rename-category-dialog.tsx")),
    "member-history": lazy(() => import("@/parts/moderation/history-dialog.tsx")),
    roles: lazy(() => import("@/parts/roles/member-roles-dialog.tsx")),
    sanction: lazy(() => import("@/parts/moderation/sanction-dialog.tsx")),
    report: lazy(() => import("@/parts/moderation/report-dialog.tsx")),
} as const;

const close = () => openDialog(null);

function fail(): void {
    close();
    toast(text("shell.missing"));
}

export function OpenDialogs() {
    const open = useValue(openedDialog);
    return (
        open && (
            <Boundary key={JSON.stringify(open)} instead={null} onFail={fail}>
                <One open={open} />
            </Boundary>
        )
    );
}

type AnyDialog = ComponentType<OpenDialog & { onClose: () => void }>;

function One({ open }: { open: OpenDialog }) {
    // Each dialog takes the fields of its own kind, which the compiler cannot see through the table.
    const Dialog = (dialogs as Partial<Record<OpenDialog["kind"], unknown>>)[open.kind] as AnyDialog;
    return <Dialog {...open} onClose={close} />;
}
