import { text } from "@/lib/text/text.ts";
import { SHORTCUTS } from "@/parts/shortcuts/shortcuts.ts";
import { Dialog } from "@/ui/dialog.tsx";
import css from "./keyboard-help.module.css";

export default function KeyboardHelp({ onClose }: { onClose: () => void }) {
    return (
        <Dialog title={text("help.title")} onClose={onClose}>
            {SHORTCUTS.map(({ title, keys }) => (
                // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard needs a tab stop here to scroll
                <section key={title} className={css.group} aria-label={text(title)} tabIndex={0}>
                    <h3>{text(title)}</h3>
                    <dl>
                        {keys.map(([name, combinations]) => (
                            <div key={name}>
                                <dt>{text(name)}</dt>
                                <dd>
                                    {combinations.map((combination) => (
                                        <span key={combination}>
                                            {combination.split(" ").map((key) => (
                                                <kbd key={key}>{key}</kbd>
                                            ))}
                                        </span>
                                    ))}
                                </dd>
                            </div>
                        ))}
                    </dl>
                </section>
            ))}
        </Dialog>
    );
}
