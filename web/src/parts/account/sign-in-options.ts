import type { SignInOptions } from "@hubbub/sdk";
import { signInOptions } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { useLoaded } from "@/lib/use-loaded.ts";

const NONE: SignInOptions = { providers: [], mail: false };

/** The server's providers, and whether it sends mail. Neither, until that is known. */
export const useSignInOptions = (): SignInOptions =>
    useLoaded("options", () => signInOptions(client.api)).value ?? NONE;
