import { Server } from "lucide-react";
import { navigate } from "wouter/use-browser-location";
import { routes } from "@/lib/routes.ts";
import { text } from "@/lib/text/text.ts";

/** Opens the operator's console from the list of communities. */
export function OperatorButton({ className }: { className: string }) {
    return (
        <button
            type="button"
            className={className}
            aria-label={text("rooms.operator")}
            data-tip={text("rooms.operator")}
            data-tip-side="beside"
            onClick={() => navigate(routes.operator())}
        >
            <Server size={20} />
        </button>
    );
}
