import { acceptInvite, type Community } from "@hubbub/sdk";
import { Link } from "wouter";
import { navigate } from "wouter/use-browser-location";
import { client, useCommunities } from "@/lib/client.ts";
import { errorMessage } from "@/lib/error-message.ts";
import { routes } from "@/lib/routes.ts";
import { useSession } from "@/lib/session.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { Button } from "@/ui/button.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Loading } from "@/ui/states.tsx";
import css from "./auth-layout.module.css";
import { AuthLayout } from "./auth-layout.tsx";
import { withNext } from "./next-url.ts";
import { Notice } from "./notice.tsx";

/** `/invite/CODE`: shows the community to anyone, and lets a signed-in person join with one click. */
export default function Invite({ params: { code } }: { params: { code: string } }) {
    const { value, refusal, reload } = useLoaded(code, () => client.api.previewInvite(code));
    if (refusal?.code === "not_found") {
        return <Notice title={text("invite.overTitle")} lead={text("invite.over")} />;
    }
    if (!value) {
        return (
            <AuthLayout title={text("invite.eyebrow")} lead={refusal && errorMessage(refusal)}>
                {refusal ? <Button onClick={reload}>{text("common.retry")}</Button> : <Loading />}
            </AuthLayout>
        );
    }
    const { community } = value;
    return (
        <AuthLayout
            title={community.name}
            eyebrow={text("invite.eyebrow")}
            lead={community.description || undefined}
            picture={<Avatar id={community.id} name={community.name} size={80} />}
        >
            <p className={css.count}>{text("invite.members", { count: community.member_count })}</p>
            <WaysIn code={code} community={community} />
        </AuthLayout>
    );
}

function WaysIn({ code, community }: { code: string; community: Community }) {
    const isSignedIn = useSession() === "signed-in";
    const isMember = useCommunities().has(community.id);
    const form = useForm({
        run: async () => {
            await acceptInvite(client.api, code);
            await client.directory.read(community.id);
            navigate(routes.community(community.id));
        },
    });
    if (!isSignedIn) {
        return (
            <div className={css.form}>
                <Link href={`${routes.register}?invite=${encodeURIComponent(code)}`} className={css.button}>
                    {text("signIn.toRegister")}
                </Link>
                <Link href={withNext(routes.signIn, routes.invite(code))} className={css.plain}>
                    {text("invite.signIn")}
                </Link>
            </div>
        );
    }
    if (isMember) {
        return (
            <div className={css.form}>
                <p>{text("invite.isMember")}</p>
                <Link href={routes.community(community.id)} className={css.button}>
                    {text("invite.open", { community: community.name })}
                </Link>
            </div>
        );
    }
    return (
        <form {...form.props} className={css.form}>
            <FormNote form={form} />
            <Button kind="primary" type="submit" busy={form.isBusy}>
                {text("invite.join", { community: community.name })}
            </Button>
        </form>
    );
}
