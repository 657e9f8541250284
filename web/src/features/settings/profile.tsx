import { type Me, type User, updateMe } from "@hubbub/sdk";
import { client, useMe } from "@/lib/client.ts";
import { timeOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useFormDraft } from "@/lib/use-form-draft.ts";
import { PictureChooser } from "@/parts/files/picture-chooser.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import { Field } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel } from "@/ui/panel.tsx";
import { SaveBar } from "@/ui/save-bar.tsx";
import { Loading } from "@/ui/states.tsx";
import { toast } from "@/ui/toasts.tsx";
import { MailPanel } from "./mail-panel.tsx";
import { PublicName } from "./public-name.tsx";
import css from "./settings.module.css";

export function Profile() {
    const me = useMe();
    if (!me) return <Loading />;
    return (
        <>
            <PictureChooser
                avatar={<Avatar id={me.id} name={me.display} size={36} />}
                hasPicture={!!me.avatar}
                save={async (avatar) => learnMe(await updateMe(client.api, { avatar }))}
            />
            <ProfileForm me={me} />
            {"email" in me && me.email && <MailPanel email={me.email} />}
            <PublicName me={me} />
        </>
    );
}

function learnMe(me: Me): void {
    client.state.me.set(me);
    client.people.learn([me]);
}

function ProfileForm({ me }: { me: User | Me }) {
    const email = ("email" in me && me.email) || "";
    const draft = useFormDraft("profile", { display: me.display, email });
    const form = useForm({
        run: async ({ display = "", email = "" }) => {
            learnMe(await updateMe(client.api, { display: display.trim(), email: email.trim() }));
            draft.discard();
            toast(text("forms.saved"));
        },
    });
    const { value, change } = draft;
    return (
        <form {...form.props} className={css.form}>
            <Panel title={text("profile.preview")}>
                <div className={css.preview}>
                    <Avatar id={me.id} name={value.display || me.name} size={36} />
                    <p>
                        <b>{value.display || me.name}</b>
                        <time>{timeOf(new Date().toISOString())}</time>
                    </p>
                    <p>{text("profile.sample")}</p>
                </div>
            </Panel>
            <Panel isForm>
                <Field
                    name="display"
                    label={text("profile.display")}
                    hint={text("profile.displayHint")}
                    error={form.errors.display}
                    value={value.display}
                    onChange={(event) => change({ display: event.currentTarget.value })}
                    autoComplete="name"
                    maxLength={100}
                    required
                />
                <Field
                    name="email"
                    type="email"
                    label={text("profile.email")}
                    hint={text("profile.emailHint")}
                    error={form.errors.email}
                    value={value.email}
                    onChange={(event) => change({ email: event.currentTarget.value })}
                    autoComplete="email"
                />
                <Field label={text("profile.name")} hint={text("profile.nameHint")} value={me.name} readOnly disabled />
                <FormNote form={form} />
            </Panel>
            <SaveBar isShown={draft.isChanged} isBusy={form.isBusy} onDiscard={draft.discard} />
        </form>
    );
}
