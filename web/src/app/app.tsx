/** The top-level routes: the shell when signed in, otherwise the sign-in pages. Only the room page is loaded up front. */

import { lazy } from "react";
import { Redirect, Route, Switch, useSearch } from "wouter";
import { routes } from "@/lib/routes.ts";
import { useSession } from "@/lib/session.ts";
import { soon } from "@/lib/soon.ts";
import { useLanguage } from "@/lib/text/language.ts";
import { Boundary } from "@/ui/boundary.tsx";
import { Toasts } from "@/ui/toasts.tsx";
import { Shell } from "./shell.tsx";

const SignIn = lazy(() => import("@/features/sign-in/sign-in.tsx").then(({ SignIn }) => ({ default: SignIn })));
const Register = lazy(() => import("@/features/sign-in/register.tsx"));
const Links = lazy(() => import("@/features/sign-in/links.tsx"));
const Tooltips = soon(() => import("@/ui/tooltips.tsx"));

export function App() {
    useLanguage();
    const isSignedIn = useSession() === "signed-in";
    // The plain page's format for invite links.
    const oldInvite = new URLSearchParams(useSearch()).get("invite");
    return (
        <>
            <Boundary>
                <Switch>
                    {oldInvite && (
                        <Route path="/">
                            <Redirect to={routes.invite(oldInvite)} replace />
                        </Route>
                    )}
                    <Route path={/^\/(setup|reset|claim|mail|signed-in|invite\/[^/]+)\/?$/} component={Links} />
                    {!isSignedIn && <Route path={routes.register} component={Register} />}
                    {!isSignedIn && <Route component={SignIn} />}
                    <Route path={/^\/(sign-in|register)$/}>
                        <Redirect to={routes.home} replace />
                    </Route>
                    <Route component={Shell} />
                </Switch>
            </Boundary>
            <Toasts />
            <Boundary instead={null}>
                <Tooltips />
            </Boundary>
        </>
    );
}
