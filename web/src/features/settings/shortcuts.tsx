import { text } from "@/lib/text/text.ts";
import { SHORTCUTS } from "@/parts/shortcuts/shortcuts.ts";
import { Panel, Row } from "@/ui/panel.tsx";
import css from "./settings.module.css";

export function Shortcuts() {
    return SHORTCUTS.map(({ title, keys }) => (
        <Panel key={title} title={text(title)}>
            {keys.map(([name, combinations]) => (
                <Row key={name} title={text(name)}>
                    {combinations.map((combination) => (
                        <span key={combination} className={css.keys}>
                            {combination.split(" ").map((key) => (
                                <kbd key={key}>{key}</kbd>
                            ))}
                        </span>
                    ))}
                </Row>
            ))}
        </Panel>
    ));
}
