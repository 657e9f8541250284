import { Route, Switch } from "wouter";
import { ByMail } from "./by-mail.tsx";
import Claim from "./claim.tsx";
import { FromProvider } from "./from-provider.tsx";
import Invite from "./invite.tsx";
import NewPassword from "./new-password.tsx";
import SetUp from "./set-up.tsx";

/** The pages that a link from outside leads to, whether or not somebody is signed in. */
export default function Links() {
    return (
        <Switch>
            <Route path="/setup" component={SetUp} />
            <Route path="/reset" component={NewPassword} />
            <Route path="/invite/:code" component={Invite} />
            <Route path="/claim" component={Claim} />
            <Route path="/mail" component={ByMail} />
            <Route path="/signed-in" component={FromProvider} />
        </Switch>
    );
}
