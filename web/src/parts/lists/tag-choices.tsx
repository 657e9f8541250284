import { Check } from "lucide-react";
import { EmojiText } from "@/parts/markdown/emoji-text.tsx";
import css from "./tag-choices.module.css";

interface TagChoicesProps {
    label: string;
    tags: readonly string[];
    chosen: readonly string[];
    onChange: (chosen: string[]) => void;
}

/** Checkboxes for tags. */
export function TagChoices({ label, tags, chosen, onChange }: TagChoicesProps) {
    if (!tags.length) return null;
    return (
        <fieldset className={css.tags} aria-label={label}>
            {tags.map((tag) => (
                <label key={tag}>
                    <input
                        type="checkbox"
                        checked={chosen.includes(tag)}
                        onChange={() =>
                            onChange(chosen.includes(tag) ? chosen.filter((one) => one !== tag) : [...chosen, tag])
                        }
                    />
                    {chosen.includes(tag) && <Check size={14} />}
                    <bdi>
                        <EmojiText text={tag} />
                    </bdi>
                </label>
            ))}
        </fieldset>
    );
}
