/** `/claim#TOKEN`, an imported person's link: whoever opens it gets that person's history. */

import { type ClaimOffer, claimByLink, previewClaim, registerByClaim } from "@hubbub/sdk";
import { useState } from "react";
import { Link } from "wouter";
import { navigate } from "wouter/use-browser-location";
import { client, useMe } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { routes } from "@/lib/routes.ts";
import { signedIn, useSession } from "@/lib/session.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { AccountNameField } from "@/parts/account/account-name-field.tsx";
import { accountErrors, accountName, nameIsTaken } from "@/parts/account/account-rules.ts";
import { NewPasswordField } from "@/parts/account/new-password-field.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import { Button } from "@/ui/button.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Loading } from "@/ui/states.tsx";
import css from "./auth-layout.module.css";
import { AuthLayout } from "./auth-layout.tsx";
import { withNext } from "./next-url.ts";
import { Notice } from "./notice.tsx";

const KEY = "hubbub.claim";

/** The token is kept during a sign-in, since a URL with it in its query would reach logs. */
function tokenHere(): string {
    const given = location.hash.slice(1);
    try {
        if (given) sessionStorage.setItem(KEY, given);
        return sessionStorage.getItem(KEY) ?? "";
    } catch {
        return given;
    }
}

export default function Claim() {
    const [token] = useState(tokenHere);
    const { value, refusal, reload } = useLoaded(token, () => previewClaim(client.api, token));
    if (refusal?.code === "not_found") {
        return <Notice title={text("claims.overTitle")} lead={text("claims.over")} />;
    }
    if (!value) {
        return (
            <AuthLayout title={text("invite.eyebrow")} lead={refusal && errorMessage(refusal)}>
                {refusal ? <Button onClick={reload}>{text("common.retry")}</Button> : <Loading />}
            </AuthLayout>
        );
    }
    const { person, community_name: community } = value;
    return (
        <AuthLayout
            title={text("claims.title", { name: person.display })}
            lead={text("claims.lead", { community })}
            picture={<Avatar id={person.id} name={person.display} size={80} />}
        >
            <ClaimForm token={token} offer={value} />
        </AuthLayout>
    );
}

function ClaimForm({ token, offer }: { token: string; offer: ClaimOffer }) {
    const [isSignedIn, me] = [useSession() === "signed-in", useMe()];
    const form = useForm({
        check: (values) => (isSignedIn ? {} : accountErrors(values)),
        run: async ({ name = "", password = "" }) => {
            if (isSignedIn) await claimByLink(client.api, token).then(() => client.directory.read(offer.community));
            else await registerByClaim(client.api, { token, name: accountName(name), password });
            navigate(routes.community(offer.community), { replace: true });
            if (!isSignedIn) signedIn();
        },
        explain: nameIsTaken,
    });
    return (
        <>
            <form {...form.props} className={css.form}>
                {!isSignedIn && (
                    <>
                        <AccountNameField
                            error={form.errors.name}
                            defaultValue={offer.name
                                .toLowerCase()
                                .replace(/[^a-z0-9_.-]/g, "")
                                .slice(0, 32)}
                        />
                        <NewPasswordField
                            name="password"
                            label={text("signIn.password")}
                            error={form.errors.password}
                        />
                    </>
                )}
                <FormNote form={form} />
                <Button kind="primary" type="submit" busy={form.isBusy}>
                    {isSignedIn ? text("claims.as", { name: `@${me?.name ?? ""}` }) : text("register.submit")}
                </Button>
            </form>
            {!isSignedIn && (
                <div className={css.more}>
                    <Link href={withNext(routes.signIn, "/claim")}>{text("claims.haveAccount")}</Link>
                </div>
            )}
        </>
    );
}
