import type { CommunityId, User } from "@hubbub/sdk";
import { useState } from "react";
import { nameAt, useMe } from "@/lib/client.ts";
import { text } from "@/lib/text/text.ts";
import { Button } from "@/ui/button.tsx";
import { Dialog } from "@/ui/dialog.tsx";
import { PeoplePicker } from "./people-picker.tsx";

interface PersonFilterProps {
    label: string;
    community: CommunityId;
    value: User | null;
    onChange: (user: User | null) => void;
    /** The label of the "no person" option, if there is one. */
    none?: string;
}

/** A button that shows one member, and opens a dialog to choose another. */
export function PersonFilter({ label, community, value, onChange, none }: PersonFilterProps) {
    const me = useMe();
    const [isOpen, setOpen] = useState(false);
    const choose = (user: User | null) => {
        setOpen(false);
        onChange(user);
    };
    return (
        <>
            <Button aria-haspopup="dialog" onClick={() => setOpen(true)}>
                {label}: <bdi>{nameAt(value, community) ?? none}</bdi>
            </Button>
            {isOpen && (
                <Dialog
                    title={label}
                    onClose={() => setOpen(false)}
                    actions={
                        <>
                            {none && <Button onClick={() => choose(null)}>{none}</Button>}
                            <Button onClick={() => choose(me)}>{text("people.myself")}</Button>
                        </>
                    }
                >
                    <PeoplePicker
                        label={text("members.find")}
                        communities={[community]}
                        chosen={[]}
                        max={1}
                        onChange={([user]) => choose(user ?? null)}
                    />
                </Dialog>
            )}
        </>
    );
}
