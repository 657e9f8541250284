import type { Member } from "@hubbub/sdk";
import { useState } from "react";
import { timeOf } from "@/lib/format.ts";
import { text } from "@/lib/text/text.ts";
import { Avatar } from "@/ui/avatar.tsx";
import { Field } from "@/ui/field.tsx";
import css from "./nickname-field.module.css";

const NICKNAME_MAX = 100;

interface NicknameFieldProps {
    member: Member;
    colour: string | undefined;
    error: string | undefined;
    isAllowed?: boolean;
}

/** A form's field `nickname`, below a sample message that shows the result. */
export function NicknameField({
    member: { user, nickname = "" },
    colour,
    error,
    isAllowed = true,
}: NicknameFieldProps) {
    const [typed, setTyped] = useState(nickname);
    const name = typed.trim() || user.display;
    return (
        <>
            <div className={css.sample} aria-hidden="true">
                <Avatar id={user.id} name={name} image={user.avatar} />
                <p>
                    <bdi style={{ color: colour }}>{name}</bdi>
                    <time>{timeOf(new Date().toISOString())}</time>
                </p>
                <p>{text("profile.sample")}</p>
            </div>
            <Field
                name="nickname"
                label={text("nickname.label")}
                hint={isAllowed ? text("nickname.hint", { name: user.display }) : text("nickname.notAllowed")}
                error={error}
                placeholder={user.display}
                value={typed}
                onChange={(event) => setTyped(event.currentTarget.value)}
                maxLength={NICKNAME_MAX}
                autoComplete="off"
                dir="auto"
                disabled={!isAllowed}
            />
        </>
    );
}
