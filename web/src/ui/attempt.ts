import { asRefusal } from "@hubbub/sdk";
import { why } from "@/lib/why.ts";
import { toast } from "./toasts.tsx";

/** Shows a refusal as a toast, for actions that have no place for an error. */
export function attempt(action: Promise<unknown>): void {
    action.catch((error) => toast(why(asRefusal(error))));
}
