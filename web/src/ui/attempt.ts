import { asRefusal } from "@hubbub/sdk";
import { errorMessage } from "@/lib/error-message.ts";
import { toast } from "./toasts.tsx";

/** Shows a refusal as a toast, for actions that have no place for an error. */
export function attempt(action: Promise<unknown>): void {
    action.catch((error) => toast(errorMessage(asRefusal(error))));
}
