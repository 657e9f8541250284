import { setPreferences, usePreferences } from "@/lib/preferences.ts";
import { text } from "@/lib/text/text.ts";
import { Resizer } from "@/ui/resizer.tsx";

export function PaneResizer() {
    const { paneWidth } = usePreferences();
    return (
        <Resizer
            label={text("shell.resize")}
            side="start"
            width={paneWidth}
            min={280}
            max={520}
            onResize={(width) => setPreferences({ paneWidth: width })}
            onReset={() => setPreferences({ paneWidth: 340 })}
        />
    );
}
