import { setPreferences, usePreferences } from "@/lib/preferences.ts";
import { text } from "@/lib/text/text.ts";
import { Resizer } from "@/ui/resizer.tsx";

export function ListResizer() {
    const { listWidth } = usePreferences();
    return (
        <Resizer
            label={text("rooms.resize")}
            side="end"
            width={listWidth || (document.querySelector("[data-region=rooms]")?.clientWidth ?? 0)}
            min={200}
            max={480}
            onResize={(width) => setPreferences({ listWidth: width })}
            onReset={() => setPreferences({ listWidth: 0 })}
        />
    );
}
