/** Full-window pages: user settings, community settings and the operator's console. */

import { lazy } from "react";
import { Route, Switch } from "wouter";

const Settings = lazy(() => import("@/features/settings/settings.tsx"));
const CommunitySettings = lazy(() => import("@/features/community/community-settings.tsx"));
const Operator = lazy(() => import("@/features/operator/operator.tsx"));

export default function SettingsPages() {
    return (
        <Switch>
            <Route path="/settings/:section?">{({ section }) => <Settings section={section ?? "profile"} />}</Route>
            <Route path="/communities/:id/settings/:section?">
                {({ id, section }) => <CommunitySettings id={id} section={section ?? "overview"} />}
            </Route>
            <Route path="/operator/:section?">{({ section }) => <Operator section={section ?? "overview"} />}</Route>
        </Switch>
    );
}
