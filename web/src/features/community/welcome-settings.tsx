import { type CommunityId, readWelcome, setWelcome, type WelcomePage } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useForm } from "@/lib/use-form.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { useSelfAssignableRoles } from "@/parts/roles/use-roles.ts";
import { nameOfRoom } from "@/parts/room/room-name.ts";
import { Button } from "@/ui/button.tsx";
import { TextArea } from "@/ui/field.tsx";
import { FormNote } from "@/ui/form-note.tsx";
import { Panel } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";
import { Switch } from "@/ui/switch.tsx";
import { toast } from "@/ui/toasts.tsx";
import css from "./community.module.css";
import type { SectionProps } from "./section-props.ts";
import { useCommunityRooms } from "./use-community-rooms.ts";

/** The page that new members see, with the rules that they accept. */
export function WelcomeSettings({ id }: SectionProps) {
    const { value, refusal, reload } = useLoaded(id, () => readWelcome(client.api, id));
    if (!value) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    return <Form id={id} page={value} />;
}

function Form({ id, page }: { id: CommunityId; page: WelcomePage }) {
    const rooms = useCommunityRooms(id).filter((room) => !room.archived && !room.private);
    const offered = useSelfAssignableRoles(id)
        .map(({ name }) => name)
        .join(", ");
    const form = useForm({
        run: async (values) => {
            const rules = (values.rules ?? "")
                .split("\n")
                .map((rule) => rule.trim())
                .filter(Boolean);
            const chosen = rooms.map((room) => room.id).filter((room) => values[room] === "on");
            await setWelcome(client.api, id, { text: values.text?.trim() ?? "", rules, rooms: chosen });
            toast(text("forms.saved"));
        },
    });
    return (
        <Panel isForm>
            <form {...form.props} className={css.dialog}>
                <TextArea
                    name="text"
                    label={text("welcomePage.text")}
                    error={form.errors.text}
                    defaultValue={page.text}
                    maxLength={4_000}
                    rows={5}
                />
                <TextArea
                    name="rules"
                    label={text("welcomePage.rules")}
                    hint={text("welcomePage.rulesHint")}
                    error={form.errors.rules}
                    defaultValue={page.rules.join("\n")}
                    rows={6}
                />
                <p>{text("welcomePage.roomsHint")}</p>
                {rooms.map((room) => (
                    <Switch
                        key={room.id}
                        name={room.id}
                        label={nameOfRoom(room)}
                        defaultChecked={page.rooms.includes(room.id)}
                    />
                ))}
                <p className={css.small}>
                    {offered ? text("welcomePage.roles", { names: offered }) : text("welcomePage.noRoles")}
                </p>
                <FormNote form={form} />
                <div>
                    <Button kind="primary" type="submit" busy={form.isBusy}>
                        {text("common.save")}
                    </Button>
                </div>
            </form>
        </Panel>
    );
}
