/** The layout for a signed-in person: communities, the room list and the open page. */

import { lazy, useEffect } from "react";
import { Route, Switch, useLocation } from "wouter";
import { RoomList } from "@/features/rooms/room-list.tsx";
import { useCommunities, useMe } from "@/lib/client.ts";
import { keepOpeningKey } from "@/lib/early-shortcuts.ts";
import { focusRoomComposer } from "@/lib/focus-composer.ts";
import { useListedRooms } from "@/lib/listed-rooms.ts";
import { soon } from "@/lib/soon.ts";
import { text } from "@/lib/text/core.ts";
import { Boundary } from "@/ui/boundary.tsx";
import { RoomPage } from "./room-page.tsx";
import css from "./shell.module.css";

const SettingsPages = lazy(() => import("./settings-pages.tsx"));
const Inbox = lazy(() => import("./inbox-page.tsx"));
const Home = lazy(() => import("./home.tsx"));
const CommunityRail = soon(() =>
    import("@/features/rooms/menus.ts").then((menus) => ({ default: menus.CommunityRail })),
);
const InboxLinks = soon(() => import("@/features/inbox/inbox-links.tsx"));
const MyCard = soon(() => import("@/features/people/my-card.tsx").then(({ MyCard }) => ({ default: MyCard })));
const Banners = soon(() => import("./banners.tsx"));
const DeferredFeatures = soon(() => import("./deferred-features.tsx"));

export function Shell() {
    useEffect(keepOpeningKey, []);
    return (
        <>
            <Switch>
                <Route
                    path={/^\/(settings|operator|communities\/[^/]+\/settings)(\/[^/]+)?\/?$/}
                    component={SettingsPages}
                />
                <Route>
                    <Chat />
                </Route>
            </Switch>
            <Boundary instead={null}>
                <DeferredFeatures />
            </Boundary>
        </>
    );
}

function Chat() {
    const [path] = useLocation();
    const isLoaded = useMe() !== null;
    const communities = useCommunities();
    const [, place, id = ""] = path.split("/");
    const isNowhere = useListedRooms().size === 0 && communities.size === 0;
    const isOutside = isNowhere || (place === "communities" && !communities.has(id));
    const view = place === "rooms" || place === "inbox" ? "room" : isLoaded && isOutside ? "welcome" : "list";
    return (
        <div className={css.shell} data-view={view}>
            <button type="button" className={css.skip} onClick={focusRoomComposer}>
                {text("shell.skip")}
            </button>
            <Boundary instead={<div className={css.banners} />}>
                <Banners />
            </Boundary>
            <Boundary instead={<nav className={css.rail} aria-hidden="true" />}>
                <CommunityRail />
            </Boundary>
            <RoomList top={<InboxLinks />}>
                <Boundary instead={<div className={css.card} />}>
                    <MyCard />
                </Boundary>
            </RoomList>
            <div className={css.main}>
                {/* The key clears a failure when another room is opened. */}
                <Boundary key={place === "inbox" ? place : id}>
                    <Switch>
                        <Route path="/rooms/:room/*?">
                            {({ room, "*": rest }) => (
                                <RoomPage key={room} room={room} path={(rest ?? "").split("/")} />
                            )}
                        </Route>
                        <Route path="/communities/:id">{({ id }) => <Home key={id} community={id} />}</Route>
                        <Route path="/inbox/:tab?">{({ tab }) => <Inbox tab={tab} />}</Route>
                        <Route path="/direct">
                            <Home key="direct" community={null} />
                        </Route>
                        <Route>
                            <Home key="home" />
                        </Route>
                    </Switch>
                </Boundary>
            </div>
        </div>
    );
}
