import { type Me, type User, updateMe } from "@hubbub/sdk";
import { client, useMe } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useFormDraft } from "@/lib/use-form-draft.ts";
import { PictureChooser } from "@/parts/files/picture-chooser.tsx";
import { ProfileSummary } from "@/parts/person/profile-summary.tsx";
import { Avatar } from "@/ui/avatar.tsx";
import { Field, TextArea } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel } from "@/ui/panel.tsx";
import { SaveBar } from "@/ui/save-bar.tsx";
import { Loading } from "@/ui/states.tsx";
import { toast } from "@/ui/toasts.tsx";
import { MailPanel } from "./mail-panel.tsx";
import { PublicName } from "./public-name.tsx";
import css from "./settings.module.css";
import { TimeZoneField } from "./time-zone-field.tsx";

const BIO_MAX = 300;
const PRONOUNS_MAX = 40;

export function Profile() {
    const me = useMe();
    if (!me) return <Loading />;
    return (
        <>
            <PictureChooser
                avatar={<Avatar id={me.id} name={me.display} size={48} />}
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
    const { display, pronouns = "", bio = "", time_zone = "" } = me;
    const saved = { display, pronouns, bio, time_zone, email };
    const draft = useFormDraft("profile", saved);
    const form = useForm({
        run: async () => {
            // Unchanged fields are left out: a newer automod rule might refuse them.
            const changes = (Object.keys(saved) as (keyof typeof saved)[])
                .filter((field) => draft.value[field] !== saved[field])
                .map((field) => [field, draft.value[field].trim()]);
            learnMe(await updateMe(client.api, Object.fromEntries(changes)));
            draft.discard();
            toast(text("forms.saved"));
        },
    });
    const { value, change } = draft;
    return (
        <form {...form.props} className={css.form}>
            <div className={css.profile}>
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
                        name="pronouns"
                        label={text("profile.pronouns")}
                        hint={text("profile.pronounsHint")}
                        error={form.errors.pronouns}
                        value={value.pronouns}
                        onChange={(event) => change({ pronouns: event.currentTarget.value })}
                        autoComplete="off"
                        autoCapitalize="none"
                        maxLength={PRONOUNS_MAX}
                    />
                    <TextArea
                        name="bio"
                        label={text("profile.bio")}
                        hint={text("profile.bioHint", { count: Math.max(0, BIO_MAX - value.bio.length) })}
                        error={form.errors.bio}
                        value={value.bio}
                        onChange={(event) => change({ bio: event.currentTarget.value })}
                        maxLength={BIO_MAX}
                        rows={4}
                        dir="auto"
                    />
                    <TimeZoneField
                        value={value.time_zone}
                        error={form.errors.time_zone}
                        onChange={(time_zone) => change({ time_zone })}
                    />
                    <FormNote form={form} />
                </Panel>
                <figure className={css.preview}>
                    <Panel>
                        <ProfileSummary user={{ ...me, ...value, display: value.display.trim() || me.name }} />
                    </Panel>
                    <figcaption>{text("profile.preview")}</figcaption>
                </figure>
            </div>
            <Panel isForm>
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
            </Panel>
            <SaveBar isShown={draft.isChanged} isBusy={form.isBusy} onDiscard={draft.discard} />
        </form>
    );
}
