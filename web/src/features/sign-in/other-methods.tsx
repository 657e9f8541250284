import type { SignInProvider } from "@hubbub/sdk";
import { text } from "@/lib/text/text.ts";
import { canUsePasskeys, signInWithPasskey } from "@/parts/account/passkeys.ts";
import { attempt } from "@/ui/attempt.ts";
import css from "./auth-layout.module.css";

/** A button for each provider. `invite` is for somebody who has no account yet. */
export function OtherMethods({
    providers,
    next,
    invite = "",
}: {
    providers: SignInProvider[];
    next: string;
    invite?: string;
}) {
    if (!providers.length) return null;
    const query = new URLSearchParams({ next, invite: invite || (/^\/invite\/(\w+)$/.exec(next)?.[1] ?? "") });
    return (
        <div className={css.ways}>
            {providers.map(({ name, label }) => (
                <a key={name} href={`/v1/auth/oidc/${name}/start?${query}`} className={css.way}>
                    {text("providers.continue", { name: label })}
                </a>
            ))}
        </div>
    );
}

export function PasskeyButton({ onSignedIn }: { onSignedIn: () => void }) {
    if (!canUsePasskeys()) return null;
    return (
        <div className={css.ways}>
            <button type="button" className={css.way} onClick={() => attempt(signInWithPasskey().then(onSignedIn))}>
                {text("passkeys.use")}
            </button>
        </div>
    );
}
