import { type Community, updateCommunity } from "@hubbub/sdk";
import { client, useCommunities } from "@/lib/client.ts";
import { shortDateOf } from "@/lib/format.ts";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useFormDraft } from "@/lib/use-form-draft.ts";
import { PictureChooser } from "@/parts/files/picture-chooser.tsx";
import { openDialog } from "@/parts/room/open-dialog.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { Button } from "@/ui/button.tsx";
import { CopyField } from "@/ui/copy-field.tsx";
import { Field, TextArea } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { SaveBar } from "@/ui/save-bar.tsx";
import { Switch } from "@/ui/switch.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./community.module.css";
import { CommunityRetention } from "./retention.tsx";
import type { SectionProps } from "./section-props.ts";

const ABOUT_CHARS_MAX = 1_024;

export function Overview({ id, permissions }: SectionProps) {
    const community = useCommunities().get(id);
    if (!community) return null;
    return (
        <>
            {permissions.may("manageCommunity") ? (
                <DetailsForm community={community} />
            ) : (
                <Card community={community} />
            )}
            {permissions.may("manageCommunity") && (
                <PictureChooser
                    avatar={<Avatar id={id} name={community.name} size={48} />}
                    hasPicture={!!community.avatar}
                    save={(avatar) => updateCommunity(client.api, id, { avatar })}
                />
            )}
            {permissions.may("manageCommunity") && <CommunityRetention community={community} />}
            {community.public && (
                <Panel title={text("community.url")} hint={text("community.urlHint")} isForm>
                    <CopyField label={text("community.url")} value={location.origin + routes.community(id)} />
                </Panel>
            )}
            {!permissions.isOwner && (
                <Panel>
                    <Row title={text("community.leave")} hint={text("community.leaveHint")}>
                        <Button onClick={() => openDialog({ kind: "leave", community: id })}>
                            {text("community.leave")}
                        </Button>
                    </Row>
                </Panel>
            )}
        </>
    );
}

/** The community as it appears on an invite. */
function Card({
    community,
}: {
    community: Pick<Community, "id" | "name" | "description" | "member_count" | "created_at">;
}) {
    const { id, name, description, member_count, created_at } = community;
    return (
        <Panel>
            <div className={css.card}>
                <Avatar id={id} name={name || "?"} size={48} />
                <div>
                    <p className={css.name}>{name}</p>
                    {description && <p>{description}</p>}
                    <p className={css.small}>
                        {text("community.facts", { members: member_count, date: shortDateOf(created_at) })}
                    </p>
                </div>
            </div>
        </Panel>
    );
}

function DetailsForm({ community }: { community: Community }) {
    const { id, name, description } = community;
    const draft = useFormDraft(`community ${id}`, { name, description, public: community.public });
    const { value, change } = draft;
    const form = useForm({
        run: async ({ name = "", description = "" }) => {
            await updateCommunity(client.api, id, {
                name: name.trim(),
                description: description.trim(),
                public: value.public,
            });
            await client.directory.read(id);
            draft.discard();
            toast(text("forms.saved"));
        },
    });
    return (
        <form {...form.props} className={css.form}>
            <Card community={{ ...community, name: value.name, description: value.description }} />
            <Panel isForm>
                <Field
                    name="name"
                    label={text("community.name")}
                    error={form.errors.name}
                    value={value.name}
                    onChange={(event) => change({ name: event.currentTarget.value })}
                    autoComplete="off"
                    maxLength={100}
                    required
                />
                <TextArea
                    name="description"
                    label={text("community.about")}
                    hint={text("community.aboutHint", { count: ABOUT_CHARS_MAX - [...value.description].length })}
                    error={form.errors.description}
                    value={value.description}
                    onChange={(event) => change({ description: event.currentTarget.value })}
                    maxLength={ABOUT_CHARS_MAX}
                    rows={3}
                />
                <Switch
                    label={text("community.public")}
                    hint={text("community.publicHint")}
                    checked={value.public}
                    onChange={(event) => change({ public: event.currentTarget.checked })}
                />
                <FormNote form={form} />
            </Panel>
            <SaveBar isShown={draft.isChanged} isBusy={form.isBusy} onDiscard={draft.discard} />
        </form>
    );
}
