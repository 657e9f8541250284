import { type RoomId, readRoom, updateRoom } from "@hubbub/sdk";
import { useState } from "react";
import { client } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { useLoaded } from "@/lib/use-loaded.ts";
import { TagChoices } from "@/parts/lists/tag-choices.tsx";
import { Confirm } from "@/ui/confirm.tsx";
import { Loading } from "@/ui/states.tsx";

/** Changes the tags of a forum's post. */
export default function PostTagsDialog({ room, onClose }: { room: RoomId; onClose: () => void }) {
    const { value } = useLoaded(room, async () => {
        const post = await readRoom(client.api, room);
        return { had: post.tags ?? [], offered: (await readRoom(client.api, post.parent?.room ?? "")).tags ?? [] };
    });
    const [chosen, setChosen] = useState<string[] | null>(null);
    const save = async () => chosen && updateRoom(client.api, room, { tags: chosen });
    return (
        <Confirm title={text("threads.editTags")} action={text("common.save")} run={save} onClose={onClose}>
            {value ? (
                <TagChoices
                    label={text("forum.tags")}
                    tags={[...new Set([...value.offered, ...value.had])]}
                    chosen={chosen ?? value.had}
                    onChange={setChosen}
                />
            ) : (
                <Loading />
            )}
        </Confirm>
    );
}
