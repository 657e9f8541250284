import type { CommunityId, Member, User } from "@hubbub/sdk";
import { IdCard, MessageCircle, Pencil, UserCheck } from "lucide-react";
import { useLocation } from "wouter";
import { client, useCommunities, useMe } from "@/lib/client.ts";
import { usePermissions } from "@/lib/permissions.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useRank } from "@/parts/roles/use-roles.ts";
import { type OpenDialog, openDialog } from "@/parts/room/open-dialog.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button, IconButton } from "@/ui/button.tsx";
import { BlockButton } from "./member-actions.tsx";
import css from "./person-card.module.css";

interface CardActionsProps {
    user: User;
    community: CommunityId | undefined;
    member: Member | null | undefined;
    /** Closes the card, before a page or a dialog opens. */
    onChosen: () => void;
}

/** The main buttons of a profile card. */
export function CardActions({ user, community, member, onChosen }: CardActionsProps) {
    const me = useMe()?.id;
    const isOwner = useCommunities().get(community ?? "")?.owner === me;
    const may = usePermissions({ community: community ?? "" });
    const [, navigate] = useLocation();
    const open = (target: string | OpenDialog) => () => {
        onChosen();
        if (typeof target === "string") navigate(target);
        else openDialog(target);
    };
    const write = () => {
        onChosen();
        attempt(client.openDirect([user.id]).then((room) => navigate(routes.room(room))));
    };
    if (user.id === me) {
        return (
            <div className={css.actions}>
                <Button onClick={open(routes.settings("profile"))}>
                    <Pencil size={16} />
                    {text("people.edit")}
                </Button>
                {community && (
                    <Button className={css.wide} onClick={open({ kind: "community-profile", community })}>
                        <IdCard size={16} />
                        {text("nickname.andRoles")}
                    </Button>
                )}
            </div>
        );
    }
    return (
        <div className={css.actions}>
            {!user.imported && (
                <Button kind="primary" onClick={write}>
                    <MessageCircle size={16} />
                    {text("people.message")}
                </Button>
            )}
            {user.imported && community && !user.bot && (
                <Button kind="primary" onClick={open({ kind: "claim", community, user: user.id })}>
                    <UserCheck size={16} />
                    {text("claims.mine")}
                </Button>
            )}
            <BlockButton user={user.id} />
            {community && member && may("manageNames") && (
                <RenameButton
                    community={community}
                    member={member}
                    onClick={open({ kind: "nickname", community, member })}
                />
            )}
            {user.imported && community && isOwner && (
                <Button className={css.wide} onClick={open(routes.communitySettings(community, "people"))}>
                    {text("claims.manage")}
                </Button>
            )}
        </div>
    );
}

function RenameButton({ community, member, onClick }: { community: CommunityId; member: Member; onClick: () => void }) {
    const { outranks } = useRank(community);
    return (
        outranks(member, "manageNames") && (
            <IconButton label={text("nickname.change")} icon={<Pencil size={16} />} onClick={onClick} />
        )
    );
}
