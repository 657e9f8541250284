import { changeMailSettings, mailSettings } from "@hubbub/sdk";
import { client } from "@/lib/client.ts";
import { type Preferences, setPreferences, usePreferences } from "@/lib/preferences.ts";
import { chooseLanguage, language, languages } from "@/lib/text/language.ts";
import { text } from "@/lib/text/text.ts";
import { attempt } from "@/ui/attempt.ts";
import { Panel, Row } from "@/ui/panel.tsx";
import { Segments } from "@/ui/segments.tsx";
import css from "./appearance.module.css";

const THEMES = ["system", "light", "dark"] as const;
/** Text sizes in percent, from the smallest readable one to the largest that fits a phone. */
const SIZES = [87, 100, 112, 125, 137, 150];

export function Appearance() {
    const { theme, density, textSize, writing, language } = usePreferences();
    const percent = text("appearance.percent", { percent: textSize });
    return (
        <>
            <Panel title={text("appearance.theme")}>
                <fieldset className={css.themes}>
                    <legend className="visually-hidden">{text("appearance.theme")}</legend>
                    {THEMES.map((name) => (
                        <label key={name}>
                            <ThemePicture theme={name} />
                            <span>
                                <input
                                    type="radio"
                                    name="theme"
                                    checked={theme === name}
                                    onChange={() => setPreferences({ theme: name })}
                                />
                                {text(`appearance.${name}`)}
                            </span>
                        </label>
                    ))}
                </fieldset>
            </Panel>
            <Panel title={text("appearance.text")}>
                <div className={css.size}>
                    <label htmlFor="text-size">{text("appearance.size")}</label>
                    <output htmlFor="text-size">{percent}</output>
                    <input
                        id="text-size"
                        type="range"
                        min={0}
                        max={SIZES.length - 1}
                        value={Math.max(0, SIZES.indexOf(textSize))}
                        aria-valuetext={percent}
                        onChange={(event) =>
                            setPreferences({ textSize: SIZES[Number(event.currentTarget.value)] ?? 100 })
                        }
                    />
                    <p>{text("appearance.sample")}</p>
                </div>
                <Row title={text("appearance.density")} hint={text("appearance.densityHint")}>
                    <Segments<Preferences["density"]>
                        label={text("appearance.density")}
                        value={density}
                        options={[
                            { value: "cosy", label: text("appearance.cosy") },
                            { value: "compact", label: text("appearance.compact") },
                        ]}
                        onChange={(chosen) => setPreferences({ density: chosen })}
                    />
                </Row>
                <Row title={text("appearance.writing")} hint={text(`appearance.${writing}Hint`)}>
                    <Segments<Preferences["writing"]>
                        label={text("appearance.writing")}
                        value={writing}
                        options={(["markdown", "plain", "rich"] as const).map((value) => ({
                            value,
                            label: text(`appearance.${value}`),
                        }))}
                        onChange={(chosen) => setPreferences({ writing: chosen })}
                    />
                </Row>
                <Row title={<label htmlFor="language">{text("appearance.language")}</label>}>
                    <select
                        id="language"
                        className={css.select}
                        value={language}
                        onChange={(event) => {
                            const chosen = event.currentTarget.value;
                            setPreferences({ language: chosen });
                            void chooseLanguage(chosen).then(syncMailLanguage);
                        }}
                    >
                        <option value="">
                            {text("appearance.browserLanguage", { name: nameOf(navigator.language) })}
                        </option>
                        {languages().map((tag) => (
                            <option key={tag} value={tag} lang={tag}>
                                {nameOf(tag)}
                            </option>
                        ))}
                    </select>
                </Row>
            </Panel>
        </>
    );
}

/** A language's name in that language, so that people find theirs. */
function nameOf(tag: string): string {
    try {
        const name = new Intl.DisplayNames([tag], { type: "language" }).of(tag) ?? tag;
        return name.charAt(0).toLocaleUpperCase(tag) + name.slice(1);
    } catch {
        // WebKit reports the language "C" on a system without one, and its own `Intl` rejects that.
        return tag;
    }
}

function ThemePicture({ theme }: { theme: (typeof THEMES)[number] }) {
    return (
        <span className={css.picture} aria-hidden="true">
            {(theme === "system" ? (["light", "dark"] as const) : [theme]).map((scheme) => (
                <span key={scheme} className={css[scheme]}>
                    <i />
                    <i />
                    <b>
                        <u />
                        <u />
                        <u />
                        <em />
                    </b>
                </span>
            ))}
        </span>
    );
}

/** Mails follow the page's language. Without a confirmed address there is nothing to change. */
async function syncMailLanguage(): Promise<void> {
    const settings = await mailSettings(client.api).catch(() => null);
    if (settings?.confirmed) attempt(changeMailSettings(client.api, { language: language() }));
}
