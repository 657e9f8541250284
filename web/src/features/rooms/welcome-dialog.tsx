import { acceptRules, type CommunityId, type RoomId, readWelcome } from "@hubbub/sdk";
import { navigate } from "wouter/use-browser-location";
import { client, useCommunities, useRooms } from "@/lib/client.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Markdown } from "@/parts/markdown/markdown.tsx";
import { OwnRoles } from "@/parts/roles/own-roles.tsx";
import { useSelfAssignableRoles } from "@/parts/roles/use-roles.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { attempt } from "@/ui/attempt.ts";
import { Button } from "@/ui/button.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import css from "./welcome-dialog.module.css";

/** A community's greeting, its rules, roles to choose, and rooms to begin with. */
export default function WelcomeDialog({ community, onClose }: { community: CommunityId; onClose: () => void }) {
    const name = useCommunities().get(community)?.name ?? "";
    const { value: page, refusal, reload } = useLoaded(community, () => readWelcome(client.api, community));
    const rooms = useRooms();
    const roles = useSelfAssignableRoles(community);
    const accept = () => attempt(acceptRules(client.api, community).then(onClose));
    const visit = (room: RoomId) => {
        navigate(routes.room(room));
        onClose();
    };
    return (
        <Dialog
            title={text("welcomePage.title", { name })}
            onClose={onClose}
            actions={
                page?.must_accept ? (
                    <>
                        <Button onClick={onClose}>{text("welcomePage.later")}</Button>
                        <Button kind="primary" onClick={accept}>
                            {text("welcomePage.accept")}
                        </Button>
                    </>
                ) : (
                    roles.length > 0 && (
                        <Button kind="primary" onClick={onClose}>
                            {text("welcomePage.done")}
                        </Button>
                    )
                )
            }
        >
            {!page && (refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />)}
            {page && (
                <div className={css.page}>
                    {page.text ? (
                        <Markdown text={page.text} />
                    ) : (
                        !page.rules.length && !roles.length && <p>{text("welcomePage.none")}</p>
                    )}
                    {page.rules.length > 0 && (
                        <>
                            <h3>{text("welcomePage.rules")}</h3>
                            <ol>
                                {page.rules.map((rule) => (
                                    <li key={rule} dir="auto">
                                        {rule}
                                    </li>
                                ))}
                            </ol>
                        </>
                    )}
                    {roles.length > 0 && <OwnRoles community={community} roles={roles} />}
                    {page.rooms.length > 0 && (
                        <>
                            <h3>{text("welcomePage.rooms")}</h3>
                            <div className={css.rooms}>
                                {page.rooms.map((room) => (
                                    <Button key={room} onClick={() => visit(room)}>
                                        {nameOfRoom(rooms.get(room))}
                                    </Button>
                                ))}
                            </div>
                        </>
                    )}
                </div>
            )}
        </Dialog>
    );
}
