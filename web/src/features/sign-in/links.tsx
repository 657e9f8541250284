import { Route, Switch } from "wouter";
import Claim from "./claim.tsx";
import Invite from "./invite.tsx";
import { MailLinkPage } from "./mail-link-page.tsx";
import NewPassword from "./new-password.tsx";
import { ProviderCallback } from "./provider-callback.tsx";
import SetUp from "./set-up.tsx";

/** Landing pages for external links, whether signed in or not. */
export default function Links() {
    return (
        <Switch>
            <Route path="/setup" component={SetUp} />
            <Route path="/reset" component={NewPassword} />
            <Route path="/invite/:code" component={Invite} />
            <Route path="/claim" component={Claim} />
            <Route path="/mail" component={MailLinkPage} />
            <Route path="/signed-in" component={ProviderCallback} />
        </Switch>
    );
}
