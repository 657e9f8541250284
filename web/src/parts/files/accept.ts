export const PICTURE_TYPES = "image/png,image/jpeg,image/gif,image/webp";

/** Whether a file fits an input's `accept`, which browsers apply to their own dialog but not to a drop. */
export function isAccepted({ name, type }: Pick<File, "name" | "type">, accept?: string): boolean {
    const fits = (rule: string) => {
        if (rule.startsWith(".")) return name.toLowerCase().endsWith(rule);
        return rule.endsWith("/*") ? type.startsWith(rule.slice(0, -1)) : type === rule;
    };
    return !accept || accept.split(",").some(fits);
}

/** An `accept` in words, such as "PNG, JPEG". */
export const namesOfTypes = (accept = ""): string =>
    accept
        .split(",")
        .map((rule) =>
            rule
                .replace("/*", "")
                .replace(/^.*[/.]/, "")
                .toUpperCase(),
        )
        .join(", ");
