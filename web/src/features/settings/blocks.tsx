import { blockedPeople } from "@/lib/blocked.ts";
import { useValue } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { readBlocks } from "@/parts/moderation/blocks.ts";
import { BlockButton } from "@/parts/person/member-actions.tsx";
import { PersonAvatar } from "@/parts/person/person-avatar.tsx";
import { PersonName } from "@/parts/person/person-name.tsx";
import { Panel, Row } from "@/ui/panel.tsx";
import { Failed, Loading } from "@/ui/states.tsx";

export function Blocks() {
    const blocked = useValue(blockedPeople);
    const { value: isRead, refusal, reload } = useLoaded("blocks", () => readBlocks().then(() => true));
    if (!isRead) return refusal ? <Failed refusal={refusal} onRetry={reload} /> : <Loading />;
    return (
        <Panel>
            {blocked.map((id) => (
                <Row key={id} icon={<PersonAvatar id={id} size={36} />} title={<PersonName id={id} />}>
                    <BlockButton user={id} />
                </Row>
            ))}
            {!blocked.length && <Row title="" hint={text("blocks.none")} />}
        </Panel>
    );
}
